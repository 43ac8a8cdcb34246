import { computed, shallowReactive } from 'vue'
import { client, Problem, backgroundHeaders, unwrap, type Schemas } from './api/client'
import { countsFromOrigin, byClass, totalCounts } from './reconciliation'
import { recordResponse } from './live'
import { i18n } from './words'

export type TreeSite = Schemas['TopologySite']
export type LinkState = 'well' | 'behind' | 'offline' | 'none'

/** This site, all sites below it, and its link to the parent, as last reported by the node. */
export const tree = shallowReactive({
  root: null as TreeSite | null,
  status: null as Schemas['Status'] | null,
  streams: [] as Schemas['Balance'][],
})

/** All sites of the tree, parents first. */
export function allSites(root = tree.root): TreeSite[] {
  return root ? [root, ...childrenOf(root).flatMap((c) => allSites(c))] : []
}

export const childrenOf = (site?: TreeSite | null) =>
  [...(site?.children ?? [])].sort((a, b) => (a.site < b.site ? -1 : 1))

const byCode = computed(() => new Map(allSites().map((s) => [s.site, s])))
export const siteOf = (code: string) => byCode.value.get(code)

/** The sites from this one down to a site. */
export function pathTo(code = ''): TreeSite[] {
  const site = siteOf(code)
  if (!site) return []
  return site === tree.root ? [site] : [...pathTo(site.parent), site]
}

/** Returns the tier of a GB/T 2260 code: 0 for a province, 1 for a city, 2 for a county, and 3 below that. */
export function tierOf(code: string) {
  if (code.length > 6) return 3
  if (code.endsWith('0000')) return 0
  return code.endsWith('00') ? 1 : 2
}

/** Returns the name of a site. Only the names of the sites below are known, so the parent is named by its tier. */
export const nameOf = (code: string) =>
  siteOf(code)?.name || (code === tree.root?.parent ? i18n.global.t(`tier.above.${tierOf(code)}`) : code)

/** Returns the name of a site after that of its parent, such as 广州市 · 天河区. */
export function placeOf(code: string): string {
  const names = pathTo(code).map((s) => nameOf(s.site))
  return names.slice(1).slice(-2).join(' · ') || nameOf(code)
}

/** When this site lost the link to its parent; undefined while the link is up. */
export const disconnectedSince = computed(() => tree.status?.parent?.cut_since)

/** Reports whether a site is offline, or hidden behind an offline site. */
export const isUnreachable = (site?: TreeSite | null) => site?.link === 'offline' || site?.link === 'unknown'

/** Returns the offline sites below a site, without those that are only hidden behind them. */
export function offlineSitesBelow(site: TreeSite | null): TreeSite[] {
  return childrenOf(site).flatMap((c) => (c.link === 'offline' ? [c] : offlineSitesBelow(c)))
}

const streamsOf = (code: string) => tree.streams.filter((l) => l.origin === code)
const countsBySite = computed(
  () => new Map(allSites().map((s) => [s.site, countsFromOrigin(s.counts ?? {}, streamsOf(s.site))])),
)
const countsOf = (sites: TreeSite[]) => sites.flatMap((s) => countsBySite.value.get(s.site) ?? [])

/** Returns the reconciliation of a site and all below it: for delivery to this site or, for this site itself, to its parent. */
export const reconciliationOf = (site: TreeSite) =>
  byClass(site.link === 'self' && site.parent ? tree.streams : countsOf(allSites(site)))

const backlogThreshold = 1000 // records; any busy link has fewer in flight

export function stateOf(site: TreeSite): LinkState {
  if (site.link === 'self') return 'well'
  if (site.link === 'offline') return 'offline'
  if (site.link !== 'online') return 'none'
  const onlineSites = allSites(site).filter((s) => s.link === 'online')
  return totalCounts(countsOf(onlineSites)).pending >= backlogThreshold ? 'behind' : 'well'
}

/** Returns the code, name and link state of each child of a site. */
export const childStatesOf = (site?: TreeSite | null) =>
  childrenOf(site).map((s) => ({ code: s.site, name: nameOf(s.site), state: stateOf(s) }))

/** Polls the tree every few seconds until the returned function is called. */
export function watchTree(): () => void {
  let timer = 0
  let stopped = false
  async function refresh() {
    const o = { headers: backgroundHeaders, signal: AbortSignal.timeout(15_000) }
    try {
      const [root, status, { lanes: streams }] = await Promise.all([
        unwrap(client.GET('/api/v1/topology', o)),
        unwrap(client.GET('/api/v1/status', o)),
        unwrap(client.GET('/api/v1/ledger/balance', o)),
      ])
      Object.assign(tree, { root, status, streams })
      if (!stopped) recordResponse()
    } catch (e) {
      if (!stopped && e instanceof Problem && e.code === 'locked') recordResponse() // after any other error, the top bar reports stale data
    }
    if (!stopped) timer = window.setTimeout(refresh, 3000)
  }
  recordResponse()
  void refresh()
  return () => {
    stopped = true
    clearTimeout(timer)
    recordResponse(false)
  }
}
