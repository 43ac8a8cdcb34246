<script setup lang="ts">
import { ArrowDown } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatPercent, isLoading, sortWorstFirst, remediationRate, meanClaimWaitMs } from './management'
import RegionName from './RegionName.vue'
import { drillDownLink, sitesInScope } from './report'
import { useEnumParam } from '../../url-state'
import type { Schemas } from '../../api/client'
import OptionalLink from '../../parts/OptionalLink.vue'
import { tree, isUnreachable, type TreeSite } from '../../tree'
import { formatCount } from '../../words/format'
import { formatDuration } from '../../words/time'

/** The regions side by side, sorted by any one statistic. Each value links to the items that it counts. */
type Row = Schemas['StatsRow']
const { overview } = defineProps<{ overview: Schemas['StatsOverview'] }>()
const { t } = useI18n()
/**
 * The columns. "wait" is the mean time to assign an alert group, and "late" counts overdue tickets. "level1" to
 * "level4" and "ungraded" count incidents. "remediation" is the share of vulnerabilities that are fixed, "score" rates
 * the current security posture, and "coverage" is the share of sites that are monitoring.
 */
const statistics = [
  'unassigned',
  'wait',
  'incidents',
  'level1',
  'level2',
  'level3',
  'level4',
  'ungraded',
  'late',
  'remediation',
  'score',
  'coverage',
] as const
type Statistic = (typeof statistics)[number]
const sortBy = useEnumParam('by', statistics)
/** Reports whether a site runs a capture or a log input. `stale` marks the last report of a site that is offline. */
const isMonitoring = (s: TreeSite) => !isUnreachable(s) && !s.health.stale && s.health.captures + s.health.inputs > 0

/** Returns a statistic of `row`, or of the total if there is no row. `overview.now` holds the current period. */
function cell(name: Statistic, row?: Row): { value?: number; text: string; to?: ReturnType<typeof drillDownLink> } {
  const counts = row?.counts ?? overview.now.total
  const scope = row ? row.scope : (overview.now.scope ?? tree.root?.site)
  const makeCell = (value: number | undefined, format: (n: number) => string, to: ReturnType<typeof drillDownLink>) =>
    value === undefined ? { text: '–' } : { value, text: format(value), to }
  if (isLoading(overview, name)) return { text: '–' }
  switch (name) {
    case 'wait': // links to the alert groups that an analyst has taken
      return makeCell(meanClaimWaitMs(counts), formatDuration, drillDownLink(overview.now, 'taken', row))
    case 'remediation':
      return makeCell(
        remediationRate(counts),
        formatPercent,
        drillDownLink(overview.now, counts.fixed ? 'fixed' : 'findings', row),
      )
    case 'score':
      return makeCell(row ? overview.scores[scope ?? ''] : overview.score, String, { path: '/risk', query: { scope } })
    case 'coverage': {
      const sites = sitesInScope(scope)
      const n = sites.filter(isMonitoring).length
      return makeCell(sites.length ? n / sites.length : undefined, () => `${n} / ${sites.length}`, {
        path: '/sites/health',
        query: { scope },
      })
    }
    default:
      return makeCell(counts[name] ?? 0, formatCount, counts[name] ? drillDownLink(overview.now, name, row) : undefined)
  }
}
const cells = (row?: Row) => statistics.map((name) => ({ name, ...cell(name, row) }))
const higherIsBetter = ['remediation', 'score', 'coverage']
const rows = computed(() =>
  sortWorstFirst(overview.now.regions, (r) => cell(sortBy.value, r).value, higherIsBetter.includes(sortBy.value)),
)
</script>

<template>
  <table class="report-table ranking">
    <thead>
      <tr>
        <th>{{ t('periodic.regions') }}</th>
        <th v-for="name in statistics" :key="name" class="number" :aria-sort="name === sortBy ? 'other' : undefined">
          <button @click="sortBy = name">
            <ArrowDown v-if="name === sortBy" class="icon" aria-hidden="true" />
            {{ t(`management.metric.${name}`) }}
          </button>
        </th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="(row, i) in rows" :key="row.scope">
        <td>
          <span class="note place">{{ i + 1 }}</span>
          <RegionName :stats="overview.now" :row />
        </td>
        <td
          v-for="c in cells(row)"
          :key="c.name"
          class="number"
          :class="{ note: !c.to, figure: c.name === sortBy }"
          :data-figure="c.name"
        >
          <OptionalLink class="counted" :to="c.to">{{ c.text }}</OptionalLink>
        </td>
      </tr>
    </tbody>
    <tfoot>
      <tr>
        <td>{{ t('periodic.total') }}</td>
        <td v-for="c in cells()" :key="c.name" class="number" :data-figure="c.name">
          <OptionalLink class="counted" :to="c.to">{{ c.text }}</OptionalLink>
        </td>
      </tr>
    </tfoot>
  </table>
</template>

<style src="./report.css"></style>
<style scoped>
table {
  table-layout: auto;
}
th button {
  min-width: 24px;
  min-height: 24px;
  text-align: right;
}
th .icon {
  width: 12px;
  vertical-align: middle;
}
th[aria-sort] {
  color: var(--ink);
  font-weight: 600;
}
.place {
  display: inline-block;
  width: 24px;
}
@media print {
  th,
  td {
    padding-inline: 4px;
  }
}
</style>
