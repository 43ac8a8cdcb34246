<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import type { Situation } from './situation'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { siteOnly } from '../../scope'
import { hasRight } from '../../session'
import { nameOf, siteOf, isUnreachable } from '../../tree'
import { formatAge, formatCount } from '../../words/format'

/**
 * Ranks regions or units (monitored organisations) by their number of compromised hosts or, with `slowestFirst`, by
 * their time to containment. With `linked`, a region links to its own view, and a unit to its list of hosts.
 */
const { situation, of, slowestFirst, limit } = defineProps<{
  situation: Situation
  of: 'regions' | 'units'
  slowestFirst?: boolean
  limit?: number
  linked?: boolean
}>()
const { t } = useI18n()
const route = useRoute()
const slowSeconds = 24 * 3600

/** The row of the viewed site covers that site alone, so its link uses `siteOnly` to leave out the sites below. */
function labelRegion(region: Schemas['CompromiseRegionHosts']) {
  const isOwn = region.site === situation.site?.site
  const name = isOwn ? t('ranking.own', { site: nameOf(region.site) }) : nameOf(region.site)
  return { ...region, name, to: { query: { ...route.query, scope: isOwn ? siteOnly(region.site) : region.site } } }
}
function labelUnit(unit: Schemas['CompromiseUnitHosts']) {
  const name = joinParts(unit.site !== situation.site?.site && nameOf(unit.site), unit.unit)
  const hosts = { name: 'compromised', query: { scope: siteOnly(unit.site), q: unit.unit } }
  return { ...unit, name, to: hasRight('alerts') ? hosts : undefined }
}

const rows = computed(() => {
  const { regions = [], units = [] } = situation.summary ?? {}
  const all = of === 'regions' ? regions.map(labelRegion) : units.map(labelUnit)
  const ranked = all
    .map((row) => ({ ...row, seconds: row.containment_seconds ?? 0 }))
    .filter((row) => row.counts.compromised || row.seconds)
  if (slowestFirst) ranked.sort((a, b) => b.seconds - a.seconds)
  return ranked.slice(0, limit)
})
const columns = computed(() => [
  t(`ranking.name.${of}`),
  ...['compromised', 'unhandled', 'containment'].map((name) => ({ label: t(`ranking.${name}`), number: true })),
])
/** Formats the time to containment. It is only a lower bound while some hosts are unhandled. */
function formatContainment({ counts, containment_seconds: seconds }: Schemas['CompromiseRegionHosts']) {
  if (!seconds) return '—'
  const time = formatAge(0, seconds * 1000) // the span from time 0 to the second argument
  return counts.unhandled ? `≥ ${time}` : time
}
/** The ranking can be empty despite compromised hosts, if the asset directory assigns none of them to a unit. */
const emptyText = computed(() => {
  if (!situation.summary) return t('situation.loading')
  return t(situation.summary.counts.compromised ? 'ranking.no_units' : 'compromised.answer.none')
})
</script>

<template>
  <DataTable v-if="rows.length" v-slot="{ row }" class="ranking" :columns :rows>
    <td class="clip" :title="row.name">
      <OptionalLink :to="linked ? row.to : undefined">
        {{ row.name }}
      </OptionalLink>
      <span v-if="isUnreachable(siteOf(row.site))" class="bad offline">{{ t('action_items.offline') }}</span>
    </td>
    <td class="number">
      <b>{{ formatCount(row.counts.compromised) }}</b>
    </td>
    <td class="number second">{{ formatCount(row.counts.unhandled) }}</td>
    <td class="number" :class="row.seconds > slowSeconds ? 'warn' : 'second'">
      {{ formatContainment(row) }}
    </td>
  </DataTable>
  <p v-else class="second">{{ emptyText }}</p>
</template>

<style scoped>
.ranking {
  min-width: 0;
}
.ranking :deep(:is(td, th)) {
  padding: 0 0 0 var(--column-gap, 10px);
}
.ranking :deep(:is(td, th):first-child) {
  width: 100%;
  max-width: 0;
  padding: 0;
}
td {
  height: var(--row, 36px);
}
a {
  display: inline-block;
}
.offline {
  margin-left: 6px;
}
</style>
