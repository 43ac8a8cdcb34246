import { computed, ref } from 'vue'
import type { CaseView } from './case-details'
import { client, unwrap, type Schemas } from '../../api/client'
import { formatHostName } from '../../compromised'
import { useLoad, type CallOptions } from '../../load'
import { hasRight } from '../../session'
import { originOf } from '../alerts/group'
import { formatOrderKey, selectIsolations, selectOrder, type Order } from '../orders/order'
import { changeOrders } from '../orders/requests'

/** The number of an incident's hosts whose isolations are looked up, each with one request. */
export const maxIsolationLookups = 10

/** Returns the addresses or names of an incident's hosts. A log's alert may add an account, as in "pc1, root". */
export function listIncidentHosts({ address, assets = [] }: CaseView): string[] {
  const references = [address, ...assets.map((asset) => asset.address)]
  return [...new Set(references.flatMap((reference) => reference?.split(', ')[0] || []))]
}

/** Sites use the same addresses, so a host belongs to the sites whose alerts name it. */
function listSitesOfHost({ path = [], groups = [], site }: CaseView, host: string): string[] {
  const naming = path.flatMap((hop) => (hop.group && [hop.source, hop.target].includes(host) ? hop.group : []))
  const sites = (naming.length ? naming : groups).map(originOf)
  return sites.length ? sites : [site]
}

/** Loads the isolations of an incident's hosts that were ordered before it was closed. */
export async function loadIsolations(view: CaseView, call: CallOptions): Promise<Order[]> {
  const found = new Map<string, Order>()
  for (const target of listIncidentHosts(view).slice(0, maxIsolationLookups)) {
    const query = { target, action: 'isolate' as const, ended: true }
    const { orders } = await unwrap(client.GET('/api/v1/orders', { ...call, params: { query } }))
    const sites = listSitesOfHost(view, target)
    for (const order of orders) {
      const isLater = !!view.closed && Date.parse(order.at) > Date.parse(view.closed)
      if (sites.includes(order.site) && !isLater) found.set(formatOrderKey(order), order)
    }
  }
  return [...found.values()]
}

const loadStory = (id: string) => unwrap(client.GET('/api/v1/compromised/hosts/{id}', { params: { path: { id } } }))

function isAboutHost({ site, target, addresses }: Order, host: Schemas['CompromiseHost']) {
  const references = [host.address, host.host_name?.toLowerCase()]
  return site === host.site && [target, ...addresses].some((reference) => references.includes(reference))
}

/**
 * Offers to lift isolations when an incident is closed: those of the hosts that are cleaned with it, and those of its
 * hosts that were closed earlier or never had a verdict. A host that stays open stays isolated.
 */
export function useReleaseOffers(view: CaseView, listOpenHosts: () => Schemas['CompromiseClosureHost'][] | undefined) {
  const { data: orders } = useLoad(async (call) => (hasRight('triage') ? loadIsolations(view, call) : []))
  const offers = computed(() => {
    const hosts = listOpenHosts()
    if (!hosts || !hasRight('triage')) return []
    const changeable = orders.value?.filter((o) => o.may_change) ?? []
    const cleaned = hosts.filter((h) => h.clean && (h.isolated || changeable.some((o) => isAboutHost(o, h.host))))
    const others = changeable.filter((o) => !hosts.some(({ host }) => isAboutHost(o, host)))
    return [
      ...cleaned.map(({ host }) => ({
        key: host.id,
        name: formatHostName(host),
        select: async () => selectIsolations(await loadStory(host.id)),
      })),
      ...others.map((o) => ({ key: formatOrderKey(o), name: o.target, select: async () => [selectOrder(o)] })),
    ]
  })
  const tickedKeys = ref<string[]>([])

  /** Returns the result of lifting the ticked isolations. */
  async function liftTicked(reason: string) {
    const ticked = offers.value.filter(({ key }) => tickedKeys.value.includes(key))
    const selectors = await Promise.all(ticked.map((offer) => offer.select()))
    return changeOrders('lift', selectors.flat(), { reason })
  }
  return { offers, tickedKeys, liftTicked }
}
