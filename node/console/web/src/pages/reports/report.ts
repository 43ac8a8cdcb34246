import type { RouteLocationRaw } from 'vue-router'
import { client, unwrap, type Schemas } from '../../api/client'
import { hasRight } from '../../session'
import { allSites, siteOf } from '../../tree'
import { i18n } from '../../words'

export type Report = Schemas['ReportView']
export type Stats = Schemas['StatsFigures']
export type ReportRequest = Schemas['ReportRequest']

export const submitReportAction = (r: Report, body: ReportRequest) =>
  unwrap(client.POST('/api/v1/reports/{id}/actions', { params: { path: { id: r.id } }, body }))
export const printUrl = (r: Report, format: string) =>
  `/api/v1/reports/${encodeURIComponent(r.id)}/print?format=${format}`

/** Returns the link for a number: the same query that counted it. */
export function drillDownLink(stats: Stats, measure?: string, row?: Schemas['StatsRow']): RouteLocationRaw | undefined {
  if (!measure || !hasRight('alerts') || row?.name === '') return
  const unit = row?.scope ? undefined : row
  const scope = row?.scope ?? stats.scope
  if (measure === 'findings' || measure === 'fixed')
    return { path: '/risk/weaknesses', query: { scope, state: measure === 'fixed' ? 'mended' : undefined } }
  const query = { from: stats.period.from, to: stats.until, scope }
  if (measure === 'unassigned') return { path: '/alerts', query: { ...query, state: 'open' } }
  if (measure === 'taken') return { path: '/alerts', query: { ...query, state: ['taken', 'false', 'done'] } }
  if (measure !== 'alerts' && measure !== 'high')
    return { path: '/reports/cases', query: { ...query, measure, unit: unit?.name } }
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

/** The high and critical alerts of each day, for `BarChart`. */
export function buildDailyChart(stats: Stats) {
  const startOfDay = (day: number) =>
    new Date(Math.min(Date.parse(stats.period.from) + day * 86_400_000, Date.parse(stats.until))).toJSON()
  const linkToDay = (day: number) =>
    drillDownLink({ ...stats, period: { ...stats.period, from: startOfDay(day) }, until: startOfDay(day + 1) }, 'high')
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
