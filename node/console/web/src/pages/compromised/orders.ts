import { shallowRef } from 'vue'
import { client, unwrap } from '../../api/client'
import { serverTime } from '../../clock'
import { useAction } from '../../load'
import { maxBulkGroups, useTriageActions } from '../alerts/triage-actions'
import type { OrderProposal } from '../orders/order'

/** The target of a block: an address, and the ID of an alert group that involves the address. */
export interface OrderTarget {
  address: string
  group: string
}
export type Orders = ReturnType<typeof useOrders>

const loadGroup = async (id: string) =>
  (await unwrap(client.GET('/api/v1/triage/groups/{id}', { params: { path: { id } } }))).group

/** Returns one alert group of an attacker from each site that has seen it in the last seven days. */
async function loadGroupPerSite(address: string, scope: string) {
  const from = new Date(serverTime() - 7 * 86_400_000).toJSON()
  const query = { scope: scope || undefined, from, q: address, limit: maxBulkGroups }
  const { groups } = await unwrap(client.GET('/api/v1/triage/groups', { params: { query } }))
  const attackerGroups = groups.filter((g) => g.attacker === address)
  // A group's `origin` is its site, so the map keeps one group for each site.
  return [...new Map(attackerGroups.map((g) => [g.origin, g])).values()]
}

/**
 * Provides the actions that block an attacker or isolate a host. A block on an alert group is a triage action.
 * `OrderDialog.vue` shows the confirmation and any refusal. `changed` reloads the page's data after an action.
 */
export function useOrders(changed: () => unknown) {
  // Unlike the alert list, these pages fold no groups into one row and have no open panel for a group.
  const triage = useTriageActions({ changed, withFoldedGroups: (groups) => groups, open: () => undefined })
  const { run, error } = useAction()
  /** The order without an alert group whose dialog is open. */
  const proposal = shallowRef<OrderProposal>()
  const propose = (order: OrderProposal) => (proposal.value = order)
  const block = ({ address, group }: OrderTarget) =>
    run(async () => triage.begin('block', [await loadGroup(group)], address))
  /** Blocks an address at each site in the scope that has seen it. A block applies only at its alert group's site. */
  const blockEverywhere = ({ address, group }: OrderTarget, scope: string) =>
    run(async () => {
      const groups = await loadGroupPerSite(address, scope)
      triage.begin('block', groups.length ? groups : [await loadGroup(group)], address)
    })
  return { triage, error, proposal, propose, changed, block, blockEverywhere }
}
