<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import PageSummary from '../../parts/PageSummary.vue'
import TableToggle from '../../parts/TableToggle.vue'
import { useParam } from '../../url-state'
import { formatCount, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'

type Technique = Schemas['AttackTechnique']

/**
 * The techniques of ATT&CK that this site can detect with the data that it gets.
 *
 * A technique's `hosts` counts the hosts whose platform has a detection for it, and `covered` those on which a
 * detection works. `reach` says on which hosts it can be detected: 'all', 'some', 'none', or 'unconfirmed' if that
 * depends on a rare kind of log. `traffic` is true if it can be detected in the captured traffic.
 */
const { t } = useI18n()
const table = useParam('table')
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/coverage/attack', o)), { every: 30_000 })

const techniques = computed(() => data.value?.techniques ?? [])
const tactics = computed(() =>
  (data.value?.tactics ?? [])
    .map((tactic) => ({ ...tactic, techniques: techniques.value.filter((x) => x.tactics.includes(tactic.id)) }))
    .filter((tactic) => tactic.techniques.length),
)
const isDetectable = (x: Technique) => x.covered > 0 || x.traffic
const summary = computed(() =>
  t('attack_matrix.summary', { n: techniques.value.filter(isDetectable).length, total: techniques.value.length }),
)
const columns = computed(() =>
  ['technique', 'tactics', 'hosts', 'traffic', 'detections'].map((h) => t(`attack_matrix.column.${h}`)),
)

const formatReach = (x: Technique) => t(`attack_matrix.reach.${x.reach}`, { covered: x.covered, hosts: x.hosts })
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
/** Returns the CSS class that colours a technique: 'warn' if partly covered, 'bad' if undetectable, else neutral. */
function toneOf(x: Technique) {
  if (x.reach === 'some') return 'warn'
  return isDetectable(x) || x.reach === 'unconfirmed' ? 'second' : 'bad'
}
</script>

<template>
  <ErrorMessage :text="error" />
  <EmptyState v-if="data && !techniques.length" :title="t('attack_matrix.none')" />
  <template v-else-if="data">
    <PageSummary :text="summary">
      {{ t('attack_matrix.limits', { hosts: formatCount(data.hosts) }) }}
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
    <div v-else class="tactics" tabindex="0" role="group" :aria-label="t('sensors.view.attack')">
      <div v-for="tactic in tactics" :key="tactic.id">
        <h3>
          {{ localizedWording(tactic.name) }}
          <span class="note">{{ tactic.techniques.filter(isDetectable).length }}/{{ tactic.techniques.length }}</span>
        </h3>
        <div v-for="x in tactic.techniques" :key="x.id" class="technique" :title="`${x.id} ${formatDetections(x)}`">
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
  grid-auto-columns: minmax(94px, 1fr);
  grid-auto-flow: column;
  overflow-x: auto;
  font-size: 12px;
}
.tactics > div + div {
  border-left: 1px solid var(--line);
}
h3,
.technique {
  padding: 6px 8px;
  border-bottom: 1px solid var(--line);
  overflow-wrap: anywhere;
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
