import type { RouteLocationRaw } from 'vue-router'
import { client, unwrap, type Schemas } from './api/client'
import { totalCounts } from './reconciliation'
import { useLoad } from './load'
import type { Bar, Series } from './parts/BarChart.vue'
import { hasRight } from './session'
import { reconciliationOf, childrenOf, allSites, nameOf, stateOf, type LinkState, type TreeSite } from './tree'
import { unclaimedGroups } from './polling'
import { siteOnly } from './scope'
import { i18n } from './words'
import { formatAge, toBeijingTime, formatCount } from './words/format'

// The node's alert statistics, and their conversion to diagrams and charts. A list of levels runs from critical to low.

export type AlertStats = Schemas['Situation']
const { t } = i18n.global

/** Polls the alert statistics of the given origins (the sites that raised the alerts), or of all sites. */
export function useAlertStats(origins: () => string[] | undefined) {
  const querySerializer = { array: { style: 'form', explode: false } } as const
  return useLoad(
    (o) =>
      unwrap(client.GET('/api/v1/situation', { ...o, querySerializer, params: { query: { origins: origins() } } })),
    {
      every: 5000,
      watch: origins,
    },
  )
}

export const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0)
/** The colour of each alert level, from level 1 (critical) to level 4 (low). */
export const levelTones = ['critical', 'high', 'medium', 'low'] as const

/** Counts the last hour's alerts of a site and the sites below it. */
const countLastHour = (stats: AlertStats | undefined, site: TreeSite) =>
  sum(allSites(site).flatMap((s) => stats?.sites[s.site]?.hour ?? []))

/** Returns a link to the filtered list of alerts, if the user may see alerts. */
export const alertsLink = (query: Record<string, string | string[] | undefined>) =>
  hasRight('alerts') ? { path: '/alerts', query } : undefined

/** Builds a stacked chart with one bar for each hour or day, with the most severe level on top. */
export function buildAlertChart(periods: Schemas['Period'][], step: 'hour' | 'day'): { series: Series[]; bars: Bar[] } {
  const levelIndexes = [3, 2, 1, 0]
  const timeOfDay = (at: string) => toBeijingTime(at).slice(11, 16)
  const monthAndDay = (at: string) => toBeijingTime(at).slice(5, 10)
  return {
    series: levelIndexes.map((i) => ({ name: t(`severity.${i + 1}`), tone: levelTones[i]! })),
    bars: periods.map((p, k) => ({
      label: step === 'hour' ? timeOfDay(p.at) : monthAndDay(p.at),
      values: levelIndexes.map((i) => p.levels[i] ?? 0),
      to: alertsLink({ from: p.at, to: periods[k + 1]?.at }),
    })),
  }
}

/** An item that a diagram shows below a site: a child site or a network zone. */
export interface Place {
  key: string
  name: string
  state: LinkState
  /** A description of the problem with its link, or ''. */
  linkProblem: string
  /** Alerts in the last hour. */
  load: number
  /** The alerts are not counted yet, so `load` must not be shown. */
  loading?: boolean
  /** The number of groups of critical alerts that no analyst has claimed yet, if known. */
  critical?: number
  /** The number of compromised hosts, where a map shows them. */
  compromised?: number
  to?: RouteLocationRaw
}

/** Counts the unclaimed alert groups of a level, at a site and below it. */
export function countUnclaimed(site: TreeSite, level: number): number {
  const codes = allSites(site).map((s) => s.site)
  const counts = unclaimedGroups.value?.sites ?? []
  return sum(counts.filter((c) => c.level === level && codes.includes(c.site)).map((c) => c.count))
}

/**
 * Describes the problem with a site or with its link to its parent, or returns ''. The state "well" means that the link
 * is up and has no backlog. `clock_off` means that the site's clock differs too much from its parent's. The health
 * state "stuck" means that the site's alerts are not being stored, or are not accepted by its parent.
 */
export function linkProblemOf(site: TreeSite): string {
  const state = stateOf(site)
  if (state === 'well' && site.health.state === 'stuck') return t('site_health.state.stuck')
  if (state === 'well') return site.clock_off ? t('link_status.clock_skew') : ''
  // A link is unknown if the site lies below an offline site.
  const problem = site.link === 'unknown' ? 'unknown' : state
  return t(`link_status.${problem}`, {
    time: formatAge(site.since),
    n: formatCount(totalCounts(reconciliationOf(site)).pending), // records that are not delivered yet
  })
}

/** Returns the child sites of a site as places. `linkTo` builds the link for a site code. */
export function placesBelow(
  site: TreeSite,
  stats: AlertStats | undefined,
  linkTo: (code: string) => RouteLocationRaw,
): Place[] {
  return childrenOf(site).map((s) => ({
    key: s.site,
    name: nameOf(s.site),
    state: stateOf(s),
    linkProblem: linkProblemOf(s),
    load: countLastHour(stats, s),
    loading: !stats,
    critical: unclaimedGroups.value && countUnclaimed(s, 1),
    to: linkTo(s.site),
  }))
}

/**
 * Returns the network zones of the site `code` as places, for a site without children. It includes the zones that have
 * alerts.
 */
export function zonesOf(stats: AlertStats | undefined, code: string | undefined): Place[] {
  const alertsByZone = new Map(stats?.zones.map((z) => [z.value, z.count]))
  // The node names the zone only for the first few unclaimed groups (`first`). The critical groups can be counted by
  // zone only if all of them are among those.
  const criticalGroups = unclaimedGroups.value?.first.filter((g) => g.origin === code && g.level === 1) ?? []
  const criticalTotal = unclaimedGroups.value?.sites.find((c) => c.site === code && c.level === 1)?.count ?? 0
  const allZonesKnown = !!unclaimedGroups.value && criticalGroups.length === criticalTotal
  return [...alertsByZone.keys()].sort().map((name) => ({
    key: name,
    name,
    state: 'well',
    linkProblem: '',
    load: alertsByZone.get(name) ?? 0,
    loading: !stats,
    critical: allZonesKnown ? criticalGroups.filter((g) => g.zone === name).length : undefined,
    to: alertsLink({ scope: siteOnly(code), zone: name, from: stats?.since }),
  }))
}
