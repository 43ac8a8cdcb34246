import type { RouteLocationRaw } from 'vue-router'
import { client, unwrap, type Schemas } from './api/client'
import { totalCounts } from './reconciliation'
import { useLoad } from './load'
import type { Bar, Series } from './parts/BarChart.vue'
import { hasRight } from './session'
import { reconciliationOf, childrenOf, allSites, nameOf, stateOf, type LinkState, type TreeSite } from './tree'
import { unclaimedGroups } from './watch'
import { i18n } from './words'
import { formatAge, toBeijingTime, formatCount } from './words/format'

// The node's counts of alerts, and how drawings and charts are made of them. A list of levels runs from critical to low.

export type AlertStats = Schemas['Situation']
const { t } = i18n.global

/** The counts of some origins, or of all. */
export function useAlertStats(origins: () => string[] | undefined) {
  const querySerializer = { array: { style: 'form', explode: false } } as const
  return useLoad((o) => unwrap(client.GET('/api/v1/situation', { ...o, querySerializer, params: { query: { origins: origins() } } })), {
    every: 5000,
    watch: origins,
  })
}

export const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0)
export const tones = ['critical', 'high', 'medium', 'low'] as const

/** Alerts by level in the last hour or 24 hours: all that were counted, or those of a site and below. */
export function levelsOf(stats: AlertStats | undefined, span: 'hour' | 'day', site?: TreeSite): number[] {
  const codes = site ? allSites(site).map((s) => s.site) : Object.keys(stats?.sites ?? {})
  return tones.map((_, i) => sum(codes.map((code) => stats?.sites[code]?.[span][i] ?? 0)))
}

/** The way to the alerts behind a number, for who may see them. */
export const toAlerts = (query: Record<string, string | string[] | undefined>) => (hasRight('alerts') ? { path: '/alerts', query } : undefined)

/** The worst `levels` of each hour or day as a chart, the worst on top. */
export function chartOf(periods: Schemas['Period'][], step: 'hour' | 'day', levels = 4): { series: Series[]; bars: Bar[] } {
  const shown = [...Array(levels).keys()].reverse()
  const severity = levels < 4 ? shown.map((i) => String(i + 1)) : undefined
  return {
    series: shown.map((i) => ({ name: t(`severity.${i + 1}`), tone: tones[i]! })),
    bars: periods.map((p, k) => ({
      label: step === 'hour' ? toBeijingTime(p.at).slice(11, 16) : toBeijingTime(p.at).slice(5, 10),
      values: shown.map((i) => p.levels[i] ?? 0),
      to: toAlerts({ from: p.at, to: periods[k + 1]?.at, severity }),
    })),
  }
}

/** What a drawing shows below a site: a child, or a zone. */
export interface Place {
  key: string
  name: string
  state: LinkState
  /** What is wrong with its line, in words. */
  linkProblem: string
  /** Alerts in the last hour. */
  load: number
  /** Groups of critical alerts that nobody has taken, where that is known. */
  critical?: number
  to?: RouteLocationRaw
}

/** Groups of a level that nobody has taken, at a site and below. */
export function countUnclaimed(site: TreeSite, level: number): number {
  const codes = allSites(site).map((s) => s.site)
  return sum((unclaimedGroups.value?.sites ?? []).filter((w) => w.level === level && codes.includes(w.site)).map((w) => w.count))
}

export function linkProblemOf(site: TreeSite): string {
  const state = stateOf(site)
  if (state === 'well' && site.health.state === 'stuck') return t('site_health.state.stuck')
  if (state === 'well') return site.clock_off ? t('line.clock') : ''
  return t(`line.${site.link === 'unknown' ? site.link : state}`, { time: formatAge(site.since), n: formatCount(totalCounts(reconciliationOf(site)).pending) })
}

export function placesBelow(site: TreeSite, stats: AlertStats | undefined, to: (code: string) => RouteLocationRaw): Place[] {
  return childrenOf(site).map((s) => ({
    key: s.site,
    name: nameOf(s.site),
    state: stateOf(s),
    linkProblem: linkProblemOf(s),
    load: sum(levelsOf(stats, 'hour', s)),
    critical: countUnclaimed(s, 1),
    to: to(s.site),
  }))
}

/** The zones of a site without children: those in which something happened, and the quiet ones that are known. */
export function zonesOf(stats: AlertStats | undefined, code: string | undefined, known: string[] = []): Place[] {
  const loads = new Map(stats?.zones.map((z) => [z.value, z.count]))
  // Only the first few groups that wait come with their zone.
  const named = unclaimedGroups.value?.first.filter((g) => g.origin === code && g.level === 1) ?? []
  const complete = named.length === (unclaimedGroups.value?.sites.find((w) => w.site === code && w.level === 1)?.count ?? 0)
  return [...new Set([...known, ...[...loads.keys()].sort()])].map((name) => ({
    key: name,
    name,
    state: 'well',
    linkProblem: '',
    load: loads.get(name) ?? 0,
    critical: complete ? named.filter((g) => g.zone === name).length : undefined,
    to: toAlerts({ scope: `${code}!`, zone: name, from: stats?.since }),
  }))
}
