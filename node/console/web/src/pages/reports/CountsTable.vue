<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import RegionName from './RegionName.vue'
import { drillDownLink, type Stats } from './report'
import type { Schemas } from '../../api/client'
import OptionalLink from '../../parts/OptionalLink.vue'
import { formatCount } from '../../words/format'

/**
 * A table of counts by region or by unit, as `of` selects. It shows the first `limit` rows, one row that sums the
 * rest, and the total.
 *
 * With `linked`, each number links to the items that it counts. `live` means that the counts are current and not from
 * a stored report. The rows then also show open vulnerabilities, and link to the statistics of their region.
 */
const {
  stats,
  of,
  linked,
  live,
  limit = 4,
} = defineProps<{ stats: Stats; of: 'regions' | 'units'; linked?: boolean; live?: boolean; limit?: number }>()
const { t } = useI18n()
const measures = computed(() => [
  ...(of === 'regions' && stats.total['groups'] ? ['groups'] : []),
  'alerts',
  'high', // high and critical alerts
  ...(live || stats.total['findings'] ? ['findings'] : []), // open vulnerabilities
  // Tickets about vulnerabilities, and those of them that are still open.
  ...(live || stats.total['weaknesses'] ? ['weaknesses', 'unfixed'] : []),
  'tickets',
  'closed',
  'late', // tickets that missed a deadline
  'incidents',
])
const unfolded = ref(false)
const allRows = computed(() => stats[of] ?? [])
/** A single row beyond the limit is shown, because the row that sums the rest would take the same space. */
const rowsShown = computed(() => (unfolded.value || allRows.value.length <= limit + 1 ? Infinity : limit))
const foldedRows = computed(() => allRows.value.slice(rowsShown.value))
/** Returns the link of a count in a row, or in the total if no row is given. A count of zero has no link. */
const linkTo = (measure: string, row?: Schemas['StatsRow']) =>
  linked && (row?.counts ?? stats.total)[measure] ? drillDownLink(stats, measure, row) : undefined
</script>

<template>
  <table class="report-table">
    <thead>
      <tr>
        <th>{{ t(`periodic.${of}`) }}</th>
        <th v-for="m in measures" :key="m" class="number">{{ t(`periodic.measure.${m}`) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="(row, i) in allRows.slice(0, rowsShown)" :key="i">
        <td v-if="live" class="words"><RegionName :stats :row /></td>
        <td v-else class="words">{{ row.name || t('periodic.unlisted') }}</td>
        <td
          v-for="m in measures"
          :key="m"
          :data-measure="m"
          class="number"
          :class="{ warn: row.counts[m] && ['unfixed', 'late'].includes(m), note: !row.counts[m] }"
        >
          <OptionalLink class="counted" :to="linkTo(m, row)">{{ formatCount(row.counts[m]) }}</OptionalLink>
        </td>
      </tr>
      <tr v-if="foldedRows.length">
        <td>
          <button class="link" @click="unfolded = true">{{ t('periodic.rest', { n: foldedRows.length }) }}</button>
        </td>
        <td v-for="m in measures" :key="m" class="number">
          {{ formatCount(foldedRows.reduce((sum, row) => sum + (row.counts[m] ?? 0), 0)) }}
        </td>
      </tr>
    </tbody>
    <tfoot>
      <tr>
        <td>{{ t('periodic.total') }}</td>
        <td v-for="m in measures" :key="m" :data-measure="m" class="number">
          <OptionalLink class="counted" :to="linkTo(m)">{{ formatCount(stats.total[m]) }}</OptionalLink>
        </td>
      </tr>
    </tfoot>
  </table>
</template>

<style src="./report.css"></style>
