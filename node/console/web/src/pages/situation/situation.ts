import { computed, onScopeDispose, proxyRefs, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useActionItems } from './action-items'
import type { Land } from '../../../maps'
import { useScope } from '../../url-state'
import { client, unwrap, type Alert } from '../../api/client'
import { countByLevel, placesBelow, sum, useAlertStats, zonesOf } from '../../alert-stats'
import { subscribeToAlerts } from '../../live'
import { useLoad } from '../../load'
import type { Pulse } from '../../parts/LinkLine.vue'
import { listedTimeOf } from '../../replayed'
import { hasRight } from '../../session'
import { disconnectedSince, nameOf, pathTo, tree } from '../../tree'
import { formatNames } from '../../words/format'

const mapLoaders = import.meta.glob<Land>('../../../maps/*.geojson', { import: 'default' })

export type Situation = ReturnType<typeof useSituation>

/**
 * Loads the data of the home views and the wall display. They all use this function, so that their numbers agree. The
 * data covers the scope: the site selected in the top bar, with the sites below it unless `alone` is set.
 */
export function useSituation() {
  const { t } = useI18n()
  const { scope, site, alone, codes, covers: isInScope } = useScope()
  /** The codes of the sites whose alerts are counted, or undefined for all sites. */
  const origins = () => (scope.value && site.value ? codes.value : undefined)
  const { data: stats, error } = useAlertStats(origins)
  // `needs` lists the items that need a person's attention.
  const { needs, silent: unreachableSites, health, policies } = useActionItems()
  // A pulse is an animation along a link of the diagram.
  const { pulses, startPulse } = usePulses()

  /** Whether the scope is this site. */
  const own = computed(() => site.value === tree.root)
  /** Whether the diagram shows the site's network zones instead of the sites below it. */
  const zoned = computed(() => alone.value || !site.value?.children.length)
  /** The map of the site's area, or null if the console has none. */
  const { data: land } = useLoad(
    async () => (await mapLoaders[`../../../maps/${site.value?.site}.geojson`]?.()) ?? null,
    {
      watch: () => site.value?.site,
    },
  )
  // Sensors (feeds, in the API) are this node's sources of packets and logs.
  const showsSensors = () => !!site.value && own.value && zoned.value
  const { data: sensors } = useLoad(async (o) => (showsSensors() ? unwrap(client.GET('/api/v1/feeds', o)) : null), {
    every: 10_000,
    watch: showsSensors,
  })
  /** The zones or child sites that the diagram shows. */
  const places = computed(() =>
    zoned.value
      ? zonesOf(stats.value, site.value?.site, sensors.value?.zones)
      : placesBelow(site.value!, stats.value, (code) => ({ path: '/situation', query: { scope: code } })),
  )

  /** Returns the key of the place from which an alert came: its zone, or the child site on the path to its origin. */
  function placeKeyOf(alert: Alert) {
    if (zoned.value) return alert.zone
    return pathTo(alert.origin).find((s) => s.parent === site.value?.site)?.site
  }
  const latest = useLatestAlerts(origins, isInScope, (alert) => {
    const isCriticalOrHigh = alert.level <= 2
    if (isCriticalOrHigh) startPulse(placeKeyOf(alert))
  })
  // A new version of a policy sends a pulse down to every reachable place.
  watch(
    () => policies.value?.map((p) => p.version).join(),
    (_, previousVersions) => {
      if (previousVersions === undefined) return // the first load
      for (const place of places.value) if (place.state !== 'offline') startPulse(place.key, { down: true })
    },
  )

  /** The median time from the detection of the latest alerts to their arrival at this site, in milliseconds. */
  const median = computed(() => {
    const latencies = latest.value.map((a) => Math.max(0, Date.parse(a.received) - Date.parse(a.detected)))
    return latencies.sort((a, b) => a - b)[Math.floor(latencies.length / 2)]
  })

  /** Notes on the data that the numbers omit. */
  const limits = computed(() => {
    const unreachableNames = unreachableSites.value.map((s) => nameOf(s.site))
    const backloggedNames = places.value.filter((p) => p.state === 'behind').map((p) => p.name)
    const notes: string[] = []
    if (unreachableNames.length) notes.push(t('situation.excludes_offline', { sites: formatNames(unreachableNames) }))
    if (backloggedNames.length) notes.push(t('situation.behind', { sites: formatNames(backloggedNames) }))
    if (stats.value?.counting) notes.push(t('situation.still_counting'))
    return notes.join(' · ')
  })
  /** When this site lost the link to its parent, if the scope is this site. */
  const cut = computed(() => (own.value ? disconnectedSince.value : undefined))
  /** The number of alerts in the last hour. */
  const hour = computed(() => sum(countByLevel(stats.value, 'hour')))
  return proxyRefs({
    site,
    own,
    zoned,
    cut,
    stats,
    error,
    hour,
    limits,
    needs,
    health,
    policies,
    sensors,
    land,
    places,
    pulses,
    latest,
    median,
  })
}

/**
 * Returns the newest alerts of the given sites. The stored alerts are loaded first, and the live stream adds later
 * ones.
 */
function useLatestAlerts(
  origins: () => string[] | undefined,
  isInScope: (code: string) => boolean,
  onArrival: (a: Alert) => void,
) {
  const limit = 50
  const streamed = shallowRef<Alert[]>([])
  if (!hasRight('alerts')) return streamed
  const siteFilter = () => origins() && `fengsui.site:in(${origins()})`
  const { data } = useLoad(
    (o) => unwrap(client.GET('/api/v1/alerts', { ...o, params: { query: { newest: true, limit, q: siteFilter() } } })),
    { watch: siteFilter },
  )
  const stop = subscribeToAlerts((newAlerts) => {
    const newInScope = newAlerts.filter((a) => isInScope(a.origin)).slice(0, limit)
    streamed.value = [...newInScope, ...streamed.value].slice(0, limit)
    newInScope.forEach(onArrival)
  })
  onScopeDispose(stop)
  return computed(() => {
    const alertById = new Map([...streamed.value, ...(data.value?.alerts ?? [])].map((a) => [a.id, a]))
    return [...alertById.values()]
      .filter((a) => isInScope(a.origin))
      .sort((a, b) => Date.parse(listedTimeOf(b)) - Date.parse(listedTimeOf(a)))
  })
}

/**
 * A pulse is an animation along the link to a place: upwards for an alert, `down` for a policy. Each link shows one
 * pulse at a time, so that a burst of alerts does not flood the diagram.
 */
function usePulses() {
  const pulses = shallowRef<Pulse[]>([])
  let nextId = 0
  function startPulse(place?: string, { down = false } = {}) {
    if (!place || pulses.value.some((p) => p.place === place)) return
    pulses.value = [...pulses.value, { id: nextId++, place, down }]
    // All pulses last equally long, so the one that ends is always the first.
    setTimeout(() => (pulses.value = pulses.value.slice(1)), 2000)
  }
  return { pulses, startPulse }
}
