<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import PageSummary from '../../parts/PageSummary.vue'
import TableToggle from '../../parts/TableToggle.vue'
import { useParam } from '../../url-state'
import { formatCount, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'

type Technique = Schemas['AttackTechnique']

/**
 * The whole Enterprise matrix of ATT&CK, and which of its techniques this site can detect with the data that it gets.
 *
 * A technique's `hosts` counts the hosts whose platform has a detection for it, and `covered` those on which a
 * detection works. `reach` says on which hosts it can be detected: 'all', 'some', 'none', or 'unconfirmed' if that
 * depends on a rare kind of log. `traffic` is true if it can be detected in the captured traffic.
 */
const { t } = useI18n()
const table = useParam('table')
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/coverage/attack', o)), { every: 30_000 })

/** How well a technique is covered, from best to worst. 'partly' means that only some of the hosts send its data. */
const grades = ['fully', 'partly', 'no_data', 'no_detection'] as const
function gradeOf(x: Technique): (typeof grades)[number] {
  if (!x.detections.length) return 'no_detection'
  if (x.reach === 'some') return 'partly'
  return isDetectable(x) ? 'fully' : 'no_data'
}
const techniques = computed(() =>
  [...(data.value?.techniques ?? []), ...(data.value?.undetected ?? [])].sort(
    (a, b) => grades.indexOf(gradeOf(a)) - grades.indexOf(gradeOf(b)),
  ),
)
const countsByGrade = computed(() =>
  Object.fromEntries(grades.map((grade) => [grade, techniques.value.filter((x) => gradeOf(x) === grade).length])),
)
const tactics = computed(() =>
  (data.value?.tactics ?? []).map((tactic) => ({
    ...tactic,
    techniques: techniques.value.filter((x) => x.tactics.includes(tactic.id)),
  })),
)
const isDetectable = (x: Technique) => x.covered > 0 || x.traffic
const summary = computed(() =>
  t('attack_matrix.summary', { n: techniques.value.filter(isDetectable).length, total: techniques.value.length }),
)
const columns = computed(() =>
  ['technique', 'tactics', 'hosts', 'traffic', 'detections'].map((h) => t(`attack_matrix.column.${h}`)),
)

function formatReach(x: Technique) {
  if (!x.detections.length) return t('attack_matrix.no_detection')
  if (x.covered) return t('attack_matrix.hosts_with_data', { covered: x.covered, hosts: x.hosts })
  return t(x.reach === 'unconfirmed' ? 'attack_matrix.unconfirmed' : 'attack_matrix.no_data')
}
const formatTactics = (x: Technique) =>
  formatNames(
    tactics.value.filter((tactic) => x.tactics.includes(tactic.id)).map((tactic) => localizedWording(tactic.name)),
    x.tactics.length,
  )
const formatDetections = (x: Technique) => formatNames(x.detections.map((d) => localizedWording(d.title)))

function formatSources(x: Technique) {
  if (!x.traffic) return formatReach(x)
  const traffic = t('attack_matrix.column.traffic')
  return x.covered ? `${formatReach(x)} · ${traffic}` : traffic
}
/** Returns the CSS class that colours a technique: 'warn' if partly covered, 'bad' if its data is missing. */
function toneOf(x: Technique) {
  if (!x.detections.length) return 'second'
  if (x.reach === 'some') return 'warn'
  return isDetectable(x) || x.reach === 'unconfirmed' ? 'second' : 'bad'
}
</script>

<template>
  <ErrorMessage :text="error" />
  <template v-if="data">
    <PageSummary :text="summary">
      {{ countsByGrade['partly'] ? t('attack_matrix.partly', countsByGrade) : '' }}
      {{ t('attack_matrix.gaps', countsByGrade) }}
      {{ t('attack_matrix.limits', { hosts: formatCount(data.hosts), version: data.version }) }}
      {{ data.traffic ? '' : t('attack_matrix.no_traffic') }}
      <TableToggle />
    </PageSummary>
    <DataTable v-if="table" v-slot="{ row: x }" :columns :rows="techniques" row-key="id">
      <td>
        {{ localizedWording(x.name) }}
        <span class="note">{{ x.id }}</span>
      </td>
      <td class="second wrap">{{ formatTactics(x) }}</td>
      <td :class="toneOf(x)">{{ formatReach(x) }}</td>
      <td class="second">{{ x.traffic ? t('attack_matrix.in_traffic') : '—' }}</td>
      <td class="second wrap">{{ formatDetections(x) }}</td>
    </DataTable>
    <div v-else class="tactics" role="group" :aria-label="t('sensors.view.attack')">
      <div v-for="tactic in tactics" :key="tactic.id">
        <h3>
          {{ localizedWording(tactic.name) }}
          <span class="note">{{ tactic.techniques.filter(isDetectable).length }}/{{ tactic.techniques.length }}</span>
        </h3>
        <div
          v-for="x in tactic.techniques"
          :key="x.id"
          class="technique"
          :class="gradeOf(x)"
          :title="`${x.id} ${formatDetections(x)}`"
        >
          <p>{{ localizedWording(x.name) }}</p>
          <p :class="toneOf(x)">{{ formatSources(x) }}</p>
        </div>
      </div>
    </div>
  </template>
</template>

<style scoped>
.tactics {
  display: grid;
  /* All 15 columns fit side by side at 1366 px. On a narrower screen they wrap. */
  grid-template-columns: repeat(auto-fit, minmax(80px, 1fr));
  gap: 16px 0;
  border-top: 1px solid var(--line);
  font-size: 12px;
}
.tactics > div + div {
  border-left: 1px solid var(--line);
}
h3,
.technique {
  padding: 6px;
  border-bottom: 1px solid var(--line);
  overflow-wrap: anywhere;
}
.no_detection {
  background: var(--sunken);
  color: var(--ink2);
}
h3 {
  min-height: 64px;
  font-size: inherit;
}
h3 .note {
  display: block;
}
.wrap {
  white-space: normal;
}
</style>
