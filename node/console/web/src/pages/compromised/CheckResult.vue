<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CheckCoverage from './CheckCoverage.vue'
import { formatLogTime, type CheckAnswer } from './checks'
import IntrusionFacts from './IntrusionFacts.vue'
import MachineState from './MachineState.vue'
import ProcessTree from './ProcessTree.vue'
import StoryAnswers from './StoryAnswers.vue'
import CertaintyMark from '../../parts/CertaintyMark.vue'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import PageSummary from '../../parts/PageSummary.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import { formatCount } from '../../words/format'
import { localizedWording } from '../../words/wording'

/** The result of a log check: its hosts, its timeline and the files that were read. */
defineProps<{ result: CheckAnswer['result'] }>()
const { t } = useI18n()

/** The node reports 'unnamed-host' for logs that do not name their host, such as an access log. */
const formatHost = (host: string) => (host || 'unnamed-host').replace(/^unnamed-host/, t('compromised.check.unnamed'))
const formatNoVerdict = (undecided?: boolean) =>
  undecided ? t('compromised.check.undecided') : t('compromised.check.no_evidence')

const timelineColumns = computed(() => [
  { label: t('compromised.check.first'), width: '180px' },
  { label: t('compromised.check.host'), width: '14%' },
  t('compromised.check.detection'),
  { label: t('compromised.column.account'), width: '16%' },
  { label: t('compromised.check.count'), width: '90px', number: true },
])
const fileColumns = computed(() => [
  t('compromised.check.files'),
  { label: t('compromised.check.events'), width: '120px', number: true },
])
</script>

<template>
  <PageSummary :text="localizedWording(result.summary)">
    <!-- The basis says which data was read, and how far the result can be trusted. -->
    <span :class="{ warn: !result.complete }">{{ localizedWording(result.basis) }}</span>
    <span v-for="(problem, i) in result.problems" :key="i" class="warn">{{ localizedWording(problem) }}</span>
  </PageSummary>
  <ContentSection v-for="host in result.hosts" :key="host.host">
    <h2 class="region">
      <span translate="no">{{ localizedWording(host.label) }}</span>
      <CertaintyMark v-if="host.certainty" :certainty="host.certainty" />
      <span v-if="host.role" class="tag">{{ t(`compromised.role.${host.role}`) }}</span>
      <span class="second">
        {{ host.certainty ? host.threats.map(localizedWording).join(' · ') : formatNoVerdict(host.undecided) }}
      </span>
    </h2>
    <p v-for="(remark, i) in host.remarks" :key="i" class="second">{{ localizedWording(remark) }}</p>
    <StoryAnswers v-if="host.answers" class="answers" :answers="host.answers" />
    <p v-for="(reason, i) in host.reasons" :key="i">
      <span class="tag">{{ t(`compromised.strength.${reason.strength}`) }}</span>
      {{ localizedWording(reason.text) }}
    </p>
    <IntrusionFacts v-if="host.facts" :facts="host.facts" :partial="host.facts_partial" />
    <ProcessTree v-if="host.processes" :processes="host.processes" />
    <div class="note">
      <p v-if="host.logs.length">
        {{ t('compromised.check.read', { n: formatCount(host.events) }) }} · {{ formatLogTime(host.first) }} –
        {{ formatLogTime(host.last) }} ·
        <span translate="no">{{ host.logs.join(', ') }}</span>
      </p>
      <p v-for="(log, i) in host.missing" :key="i">
        {{ t('compromised.check.missing', { log: localizedWording(log) }) }}
      </p>
    </div>
    <CheckCoverage :host />
  </ContentSection>
  <ContentSection v-if="result.timeline.length" :title="t('compromised.check.timeline')">
    <DataTable v-slot="{ row }" class="timeline" :columns="timelineColumns" :rows="result.timeline">
      <td>{{ formatLogTime(row.first) }}</td>
      <td translate="no">{{ formatHost(row.host) }}</td>
      <td>
        <SeverityIcon :severity="row.level" />
        {{ localizedWording(row.title) }}
        <p class="note mono" translate="no">{{ localizedWording(row.excerpt) }}</p>
      </td>
      <td translate="no">
        {{ row.account }}
        <p class="note">{{ row.peer }}</p>
      </td>
      <td class="number">{{ formatCount(row.count) }}</td>
    </DataTable>
  </ContentSection>
  <MachineState v-for="machine in result.machines" :key="machine.file" :machine />
  <ContentSection>
    <DataTable v-slot="{ row }" :columns="fileColumns" :rows="result.files">
      <td>
        <span translate="no">{{ row.name }}</span>
        <p v-for="(problem, i) in row.problems" :key="i" class="warn">{{ localizedWording(problem) }}</p>
        <p v-for="guess in row.guesses" :key="guess.en" class="note">{{ localizedWording(guess) }}</p>
        <p v-if="row.copies" class="note">{{ t('compromised.check.copies', { n: formatCount(row.copies) }) }}</p>
      </td>
      <td class="number">{{ formatCount(row.events) }}</td>
    </DataTable>
  </ContentSection>
</template>

<style scoped>
h2 {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px 10px;
}
.answers {
  margin-block: 8px;
}
td {
  padding-block: 8px;
  white-space: normal;
}
@media (max-width: 700px) {
  .timeline :deep(thead) {
    display: none;
  }
  .timeline td {
    display: block;
    height: auto;
    padding: 2px 16px;
    text-align: left;
  }
  .timeline td:not(:last-child) {
    border: 0;
  }
}
</style>
