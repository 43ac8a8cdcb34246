import { computed, shallowReactive } from 'vue'
import { client, Problem, backgroundHeaders, unwrap, type Schemas } from './api/client'
import { countsFromOrigin, byClass, totalCounts, withWritten } from './reconciliation'
import { recordResponse } from './live'
import { i18n } from './words'

/**
 * A site of the tree. Its `site` is its code. Its `link` is `online`, `offline`, `never` (it has never connected),
 * `unknown` (a site above it is not online) or `self` (it is this site).
 */
export type TreeSite = Schemas['TopologySite']
/** The state of a site's link: healthy, with a backlog of records, offline, or not known. */
export type LinkState = 'well' | 'behind' | 'offline' | 'none'

/** This site, all sites below it, and its link to the parent, as last reported by the node. */
export const tree = shallowReactive({
  root: null as TreeSite | null,
  status: null as Schemas['Status'] | null,
  // The delivery counts of each stream: the records of one class, such as alerts, that one site (its origin) produced.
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

/** Returns what a site's children are called, by their own codes: a province may have counties directly below it. */
export function kindOfChildren(site: TreeSite) {
  const areAllOfTier = (tier: number) => site.children.every((child) => tierOf(child.site) === tier)
  if (areAllOfTier(1)) return 'cities'
  return areAllOfTier(2) ? 'counties' : 'sites'
}

/** Returns the name of a site. A site above whose name is not known is named by its tier. */
export function nameOf(code: string) {
  const name = siteOf(code)?.name || tree.status?.parent?.names?.[code]
  if (name) return name
  return isAbove(code) ? i18n.global.t(`tier.platform_name.${tierOf(code)}`) : code
}

/** Reports whether a site is this site's parent, or lies above it by its code. */
function isAbove(code: string) {
  const prefix = code.replace(/(00)+$/, '')
  return code === tree.root?.parent || (!!prefix && prefix !== code && !!tree.root?.site.startsWith(prefix))
}

/** Returns the name of a site preceded by its parent's name, such as 广州市 · 天河区. This site is omitted as a parent. */
export function placeOf(code: string): string {
  const names = pathTo(code).map((s) => nameOf(s.site))
  const namesBelowThisSite = names.slice(1)
  return namesBelowThisSite.slice(-2).join(' · ') || nameOf(code)
}

/** Formats a node's full name, such as 440106/n1, with the name of its site. Any other text is returned unchanged. */
export const formatNode = (node = '') => node.replace(/^(\d{6,12})\//, (_, code: string) => `${nameOf(code)} · `)

/** When this site lost the link to its parent; undefined while the link is up. */
export const disconnectedSince = computed(() => tree.status?.parent?.cut_since)

/** Reports whether a site is offline, or hidden behind an offline site. */
export const isUnreachable = (site?: TreeSite | null) => site?.link === 'offline' || site?.link === 'unknown'

/** Returns the offline sites below a site, without those that are only hidden behind them. */
export function offlineSitesBelow(site: TreeSite | null): TreeSite[] {
  return childrenOf(site).flatMap((c) => (c.link === 'offline' ? [c] : offlineSitesBelow(c)))
}

const streamsOf = (code: string) => tree.streams.filter((stream) => stream.origin === code)
/** For each site, its record counts by class: the counts that it reported, compared with the records received here. */
const countsBySite = computed(
  () => new Map(allSites().map((s) => [s.site, countsFromOrigin(s.counts ?? {}, streamsOf(s.site))])),
)
const countsOf = (sites: TreeSite[]) => sites.flatMap((s) => countsBySite.value.get(s.site) ?? [])

/**
 * Returns how many records of each class were produced, delivered, dropped and are pending, for a site and all sites
 * below it. The counts describe delivery to this site. If `site` is this site and has a parent, they describe delivery
 * to that parent.
 */
export function reconciliationOf(site: TreeSite) {
  const deliversToParent = site.link === 'self' && site.parent
  return byClass(deliversToParent ? tree.streams.map(withWritten) : countsOf(allSites(site)))
}

/** Reports whether the counts of `reconciliationOf` are those of records that went into a one-way link. */
export const countsWritten = (site: TreeSite) => site.link === 'self' && tree.streams.some((stream) => stream.written)

/** A link with at least this many pending records is behind. A link that is merely busy has fewer. */
const backlogThreshold = 1000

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
    const options = { headers: backgroundHeaders, signal: AbortSignal.timeout(15_000) }
    try {
      const [root, status, { lanes: streams }] = await Promise.all([
        unwrap(client.GET('/api/v1/topology', options)),
        unwrap(client.GET('/api/v1/status', options)),
        unwrap(client.GET('/api/v1/ledger/balance', options)),
      ])
      Object.assign(tree, { root, status, streams })
      if (!stopped) recordResponse()
    } catch (e) {
      // A locked session still proves that the node responds. After any other error, the top bar reports stale data.
      if (!stopped && e instanceof Problem && e.code === 'locked') recordResponse()
    }
    if (!stopped) timer = window.setTimeout(refresh, 3000)
  }
  recordResponse()
  void refresh()
  return () => {
    stopped = true
    clearTimeout(timer)
    recordResponse(false) // no more responses are expected
  }
}
