import { computed, proxyRefs, shallowRef, watch } from 'vue'
import { describeLimits } from './limits'
import { useScopedLoad } from './scoped-load'
import { useScope } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { placesBelow, type Place } from '../../alert-stats'
import { siteOnly } from '../../scope'
import { hasRight } from '../../session'
import { useLand } from '../../site-map'
import { nameOf, siteOf, tree, type TreeSite } from '../../tree'
import { i18n } from '../../words'

export type Situation = ReturnType<typeof useSituation>

/**
 * Loads the data of the home views and the wall display. They all use this function, so that their numbers agree. The
 * data covers the scope: the site selected in the top bar, with the sites below it unless `alone` is set.
 */
export function useSituation() {
  const { site, alone } = useScope()
  // useScopedLoad polls at the given interval in milliseconds. `o` holds the options for the API call.
  const summary = useScopedLoad(4000, (scope, o) =>
    unwrap(client.GET('/api/v1/compromised/summary', { ...o, params: { query: { scope } } })),
  )
  const attackers = useScopedLoad(30_000, (scope, o) =>
    unwrap(client.GET('/api/v1/compromised/attackers', { ...o, params: { query: { scope, limit: 5 } } })),
  )
  // This is the alert list's own request for 24 hours. Only its counts are used, so one group is enough.
  const groups = useScopedLoad(15_000, async (scope, o) =>
    hasRight('alerts')
      ? unwrap(client.GET('/api/v1/triage/groups', { ...o, params: { query: { scope, limit: 1, round_bars: true } } }))
      : undefined,
  )

  const hasSitesBelow = computed(() => !alone.value && !!site.value?.children.length)
  // The "land" is the geographic map of a site. It is shown only if there are sites below.
  const siteMap = useLand(() => site.value?.site)
  const land = computed(() => (hasSitesBelow.value ? siteMap.value : null))
  const places = computed(() =>
    site.value && hasSitesBelow.value ? listPlaces(site.value, summary.data.value?.regions) : [],
  )

  return proxyRefs({
    site,
    /** Whether the selected site is the one that serves this console. */
    own: computed(() => site.value === tree.root),
    hasSitesBelow,
    summary: summary.data,
    attackers: attackers.data,
    groups: groups.data,
    error: computed(() => summary.error.value || attackers.error.value || groups.error.value),
    /** Sentences that describe the gaps in the data behind the numbers. */
    limits: computed(() => (site.value ? describeLimits(site.value, hasSitesBelow.value, land.value) : [])),
    /** The map of the sites below. It is null if there is none, and undefined until that is known. */
    land,
    places,
    pulses: usePulses(() => summary.data.value?.regions),
  })
}

/**
 * Returns the child sites with their compromised hosts. It adds the regions that have such hosts and are no child, so
 * that a map accounts for all of them: the site itself, or a site that has left.
 */
function listPlaces(site: TreeSite, regions?: Schemas['CompromiseRegionHosts'][]): Place[] {
  const linkTo = (scope: string) => ({ path: '/situation', query: { scope } })
  const children = placesBelow(site, undefined, linkTo)
  const others = (regions ?? [])
    .filter((region) => region.counts.compromised && !children.some((child) => child.key === region.site))
    .map(({ site: code }): Place => {
      const place = { key: code, name: nameOf(code), state: 'well' as const, linkProblem: '', load: 0 }
      if (code !== site.site) return { ...place, to: siteOf(code) && linkTo(code) }
      return { ...place, name: i18n.global.t('ranking.own', { site: place.name }), to: linkTo(siteOnly(code)) }
    })
  return [...children, ...others].map((place) => ({
    ...place,
    loading: !regions,
    compromised: regions?.find((region) => region.site === place.key)?.counts.compromised,
  }))
}

/** Returns the codes of the regions whose number of compromised hosts rose with the latest poll. */
function usePulses(regions: () => Schemas['CompromiseRegionHosts'][] | undefined) {
  const pulses = shallowRef<string[]>([])
  watch(regions, (current = [], previous) => {
    const countBefore = (site: string) => previous?.find((r) => r.site === site)?.counts.compromised ?? 0
    pulses.value = previous ? current.filter((r) => r.counts.compromised > countBefore(r.site)).map((r) => r.site) : []
  })
  return pulses
}

/** Polls the open incidents of the scope, the most severe first. There is no data for a user without the right. */
export function useOpenIncidents() {
  return useScopedLoad(10_000, async (scope, o) => {
    if (!hasRight('cases')) return undefined
    const query = { kind: 'incident', state: 'open', scope, limit: 200 } as const
    const listing = await unwrap(client.GET('/api/v1/cases', { ...o, params: { query } }))
    // Rank 1 is the most severe level. Ungraded incidents come last.
    listing.rows.sort((a, b) => (a.level?.rank ?? 99) - (b.level?.rank ?? 99))
    return listing
  })
}
