import type { RouteLocationRaw } from 'vue-router'
import { client, unwrap, type Schemas } from '../../api/client'
import { hasRight } from '../../session'
import { allSites, siteOf } from '../../tree'
import { i18n } from '../../words'
import { formatNames } from '../../words/format'

export type Report = Schemas['ReportView']
export type Stats = Schemas['StatsFigures']
export type ReportRequest = Schemas['ReportRequest']

export const submitReportAction = (r: Report, body: ReportRequest) =>
  unwrap(client.POST('/api/v1/reports/{id}/actions', { params: { path: { id: r.id } }, body }))
export const printUrl = (r: Report, format: string) =>
  `/api/v1/reports/${encodeURIComponent(r.id)}/print?format=${format}`

/**
 * Returns a link to the items behind one count of the statistics, or undefined if there is none to offer. `measure`
 * names the count, and `row` is its table row. A row with a `scope` is a region. Any other row is a unit (a monitored
 * organisation), and its `filter` is the query for its alerts.
 */
export function drillDownLink(stats: Stats, measure?: string, row?: Schemas['StatsRow']): RouteLocationRaw | undefined {
  const isRemainderRow = row?.name === '' // the sum of all units that have no row of their own
  if (!measure || !hasRight('alerts') || isRemainderRow) return
  const unitRow = row?.scope ? undefined : row
  // The statistics of one unit have that unit as their only row, or no row if all counts are zero.
  const unit = stats.unit ? stats.units?.[0] : unitRow
  if (stats.unit && !unit) return
  const scope = row?.scope ?? (unit?.site ? `${unit.site}!` : stats.scope)
  const unitName = unit?.unit ?? unit?.name
  // These two measures count vulnerabilities. "mended" is the API's state for a fixed one.
  if (measure === 'findings' || measure === 'fixed')
    return {
      path: '/risk/weaknesses',
      query: { scope, q: unitName, state: measure === 'fixed' ? 'mended' : undefined },
    }
  const query = { from: stats.period.from, to: stats.until, scope }
  if (measure === 'groups' || measure === 'hits') return { path: '/alerts', query }
  if (measure === 'critical_groups') return { path: '/alerts', query: { ...query, severity: '1' } }
  if (measure === 'high_groups') return { path: '/alerts', query: { ...query, severity: '2' } }
  if (measure === 'unassigned') return { path: '/alerts', query: { ...query, state: 'open' } }
  // An alert counts as taken once a person has claimed it, marked it as a false alarm or closed it.
  if (measure === 'taken') return { path: '/alerts', query: { ...query, state: ['taken', 'false', 'done'] } }
  const countsCases = measure !== 'alerts' && measure !== 'high'
  if (countsCases) return { path: '/reports/cases', query: { ...query, measure, unit: unitName } }
  if (unit && !unit.filter) return
  return {
    path: '/search',
    query: {
      ...query,
      in: 'alerts',
      q: [unit?.filter, measure === 'high' && 'event.severity:>=3'].filter(Boolean).join(' '),
    },
  }
}

/** Returns a sentence for each of the largest gaps in the data. */
export function describeGaps(stats: Stats) {
  const maxGaps = 5
  const gaps = stats.coverage?.gaps ?? []
  const sentences = gaps.slice(0, maxGaps).map(({ reason, from, to, sites }) => {
    const text = i18n.global.t(`periodic.gaps.${reason}`, { days: from === to ? from : `${from} – ${to}` })
    return sites ? `${formatNames(sites)} ${text}` : text
  })
  return gaps.length > maxGaps ? [...sentences, i18n.global.t('periodic.gaps.more')] : sentences
}

/** The high and critical alerts of each day, for `BarChart`. */
export function buildDailyChart(stats: Stats) {
  /** Returns the start of the day at an index within the period, but no later than the end of the statistics. */
  function startOfDay(day: number) {
    const start = Date.parse(stats.period.from) + day * 86_400_000
    return new Date(Math.min(start, Date.parse(stats.until))).toJSON()
  }
  function linkToDay(day: number) {
    const statsOfDay = { ...stats, period: { ...stats.period, from: startOfDay(day) }, until: startOfDay(day + 1) }
    return drillDownLink(statsOfDay, 'high')
  }
  return {
    series: [{ name: i18n.global.t('periodic.measure.high'), tone: 'low' as const }],
    bars: stats.days?.map((d, i) => ({ label: d.name, values: [d.count], to: linkToDay(i) })) ?? [],
  }
}

/** Returns the sites of a row's scope, or none if they have left the tree. A final "!" excludes the sites below. */
export function sitesInScope(scope = '') {
  const site = siteOf(scope.replace('!', ''))
  if (!site) return []
  return scope.endsWith('!') ? [site] : allSites(site)
}

/** Reports whether some alerts of the period were gone before they were counted. */
export function hasExpiredAlerts(stats: Stats) {
  return !!stats.kept || !!stats.coverage?.gaps?.some((gap) => gap.reason === 'lost' && !gap.sites)
}
