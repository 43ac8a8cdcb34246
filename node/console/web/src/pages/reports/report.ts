import type { RouteLocationRaw } from 'vue-router'
import { client, unwrap, type Schemas } from '../../api/client'
import { hasRight } from '../../session'
import { allSites, siteOf } from '../../tree'
import { i18n } from '../../words'

export type Report = Schemas['ReportView']
export type Stats = Schemas['StatsFigures']
export type Request = Schemas['ReportRequest']

export const act = (r: Report, body: Request) =>
  unwrap(client.POST('/api/v1/reports/{id}/actions', { params: { path: { id: r.id } }, body }))
export const printed = (r: Report, format: string) =>
  `/api/v1/reports/${encodeURIComponent(r.id)}/print?format=${format}`

/** Returns the link for a number: the same query that counted it. */
export function behind(f: Stats, measure?: string, row?: Schemas['StatsRow']): RouteLocationRaw | undefined {
  if (!measure || !hasRight('alerts') || row?.name === '') return
  const unit = row?.scope ? undefined : row
  const scope = row?.scope ?? f.scope
  if (measure === 'findings' || measure === 'fixed')
    return { path: '/risk/weaknesses', query: { scope, state: measure === 'fixed' ? 'mended' : undefined } }
  const query = { from: f.period.from, to: f.until, scope }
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
export function daily(f: Stats) {
  const dawn = (day: number) =>
    new Date(Math.min(Date.parse(f.period.from) + day * 86_400_000, Date.parse(f.until))).toJSON()
  const to = (day: number) => behind({ ...f, period: { ...f.period, from: dawn(day) }, until: dawn(day + 1) }, 'high')
  return {
    series: [{ name: i18n.global.t('periodic.measure.high'), tone: 'low' as const }],
    bars: f.days?.map((d, i) => ({ label: d.name, values: [d.count], to: to(i) })) ?? [],
  }
}

/** The sites of a row's scope; none once they have left the tree. */
export function sitesIn(scope = '') {
  const site = siteOf(scope.replace('!', ''))
  return !site ? [] : scope.endsWith('!') ? [site] : allSites(site)
}
