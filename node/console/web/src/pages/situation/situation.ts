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

/** All data of the scope for the duty, leader and wall views. It comes from one place, so that their numbers agree. */
export function useSituation() {
  const { t } = useI18n()
  const { scope, site, alone, codes, covers } = useScope()
  const origins = () => (scope.value && site.value ? codes.value : undefined)
  const { data: stats, error } = useAlertStats(origins)
  const { needs, silent, health, policies } = useActionItems()
  const { pulses, pulse } = usePulses()

  /** Whether the scope is this site. */
  const own = computed(() => site.value === tree.root)
  /** Whether the diagram shows the site's network zones instead of the sites below it. */
  const zoned = computed(() => alone.value || !site.value?.children.length)
  const { data: land } = useLoad(
    async () => (await mapLoaders[`../../../maps/${site.value?.site}.geojson`]?.()) ?? null,
    {
      watch: () => site.value?.site,
    },
  )
  const showsSensors = () => !!site.value && own.value && zoned.value
  const { data: sensors } = useLoad(async (o) => (showsSensors() ? unwrap(client.GET('/api/v1/feeds', o)) : null), {
    every: 10_000,
    watch: showsSensors,
  })
  const places = computed(() =>
    zoned.value
      ? zonesOf(stats.value, site.value?.site, sensors.value?.zones)
      : placesBelow(site.value!, stats.value, (code) => ({ path: '/situation', query: { scope: code } })),
  )

  const latest = useLatest(origins, covers, (a) => {
    if (a.level <= 2) pulse(zoned.value ? a.zone : pathTo(a.origin).find((s) => s.parent === site.value?.site)?.site)
  })
  // A new version of a policy sends a pulse down to every reachable place.
  watch(
    () => policies.value?.map((p) => p.version).join(),
    (_, before) => before !== undefined && places.value.forEach((p) => p.state !== 'offline' && pulse(p.key, true)),
  )

  /** The median time from detection to this site's ledger for the latest alerts, in milliseconds. */
  const median = computed(() => {
    const latencies = latest.value.map((a) => Math.max(0, Date.parse(a.received) - Date.parse(a.detected)))
    return latencies.sort((a, b) => a - b)[Math.floor(latencies.length / 2)]
  })

  /** Notes on the data that the numbers omit. */
  const limits = computed(() => {
    const without =
      silent.value.length && t('situation.without', { sites: formatNames(silent.value.map((s) => nameOf(s.site))) })
    const behind = places.value.filter((p) => p.state === 'behind').map((p) => p.name)
    return [
      without,
      behind.length && t('situation.behind', { sites: formatNames(behind) }),
      stats.value?.counting && t('situation.counting'),
    ]
      .filter(Boolean)
      .join(' · ')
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

/** The newest alerts of some origins, from the ledger and then from the stream. */
function useLatest(
  origins: () => string[] | undefined,
  covers: (code: string) => boolean,
  onArrival: (a: Alert) => void,
) {
  const limit = 50
  const streamed = shallowRef<Alert[]>([])
  if (!hasRight('alerts')) return streamed
  const q = () => origins() && `fengsui.site:in(${origins()})`
  const { data } = useLoad(
    (o) => unwrap(client.GET('/api/v1/alerts', { ...o, params: { query: { newest: true, limit, q: q() } } })),
    { watch: q },
  )
  const stop = subscribeToAlerts((fresh) => {
    const ours = fresh.filter((a) => covers(a.origin)).slice(0, limit)
    streamed.value = [...ours, ...streamed.value].slice(0, limit)
    ours.forEach(onArrival)
  })
  onScopeDispose(stop)
  return computed(() => {
    const alertById = new Map([...streamed.value, ...(data.value?.alerts ?? [])].map((a) => [a.id, a]))
    return [...alertById.values()]
      .filter((a) => covers(a.origin))
      .sort((a, b) => Date.parse(listedTimeOf(b)) - Date.parse(listedTimeOf(a)))
  })
}

/** Each link shows one pulse at a time, so that a burst of alerts does not flood the diagram. */
function usePulses() {
  const pulses = shallowRef<Pulse[]>([])
  let nextId = 0
  function pulse(place?: string, down = false) {
    if (!place || pulses.value.some((p) => p.place === place)) return
    pulses.value = [...pulses.value, { id: nextId++, place, down }]
    setTimeout(() => (pulses.value = pulses.value.slice(1)), 2000)
  }
  return { pulses, pulse }
}
