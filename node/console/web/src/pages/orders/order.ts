import type { Schemas } from '../../api/client'
import { siteOnly } from '../../scope'

/** A block, an isolation or a suppression, with what it achieves at each site. */
export type Order = Schemas['StandingOrder']
/** Selects the orders that one request extends or lifts. */
export type OrderSelector = Pick<Schemas['OrderChangeRequest'], 'target' | 'site' | 'action' | 'order'>
/** What a page already knows about an order that the user is about to give. */
export interface OrderProposal extends Pick<Schemas['StandingOrderRequest'], 'action' | 'sites' | 'reason'> {
  target: string
  /** The name by which people know the target. */
  name?: string
  warning?: string
}
/** The state of a block or an isolation. The node computes it, and no page derives its own. */
export type Outcome = Schemas['BlockingOutcome']
type HostStory = Schemas['CompromiseHostStory']

export const hourNs = 3600e9
export const defaultDurationNs = 24 * hourNs

/** The CSS class of each state, in the order in which the states need attention. */
export const outcomeTones: Record<Outcome['state'], string> = {
  failed: 'bad',
  partial: 'warn',
  unconfirmed: 'warn',
  pending: 'warn',
  declined: 'second',
  in_force: '',
  ended: 'second',
}
export const placeTones = { ...outcomeTones, unused: 'second' }

/** Splits what a user has typed or pasted into addresses, networks and ranges. */
export const splitTargets = (text: string) =>
  text
    .replace(/[ \t]*([-~～])[ \t]*/g, '$1')
    .split(/[\s,，、;；]+/)
    .filter(Boolean)

export const isActive = ({ state }: Order) => state !== 'lifted' && state !== 'expired'
/** Reports whether an order was lifted, and a site has not yet reported its end. */
export const isBeingLifted = (order: Order) => order.state === 'lifted' && order.effects.length > 0

/** An order that went straight to a device or an agent has no ID, and is selected by its target. */
export const selectOrder = ({ id, target, site, action }: Order): OrderSelector =>
  id ? { target: id } : { target, site, action }

/** Returns the parts of a block that can be lifted or extended alone, with an address inside one of its networks first. */
export function listParts({ id, action, addresses }: Order, address?: string): string[] {
  const parts = address && !addresses.includes(address) ? [address, ...addresses] : addresses
  return id && action === 'block' && parts.length > 1 ? parts : []
}

/** Returns the text that identifies an order in a URL. */
export const formatOrderKey = ({ id, target, site, action }: Order) => `${action}/${id ? '' : site}/${id || target}`

/** Returns the query that finds the order with a key, or undefined if the text is no such key. */
export function parseOrderKey(key: string) {
  const [, action, site, target] = /^(block|isolate|suppress)\/(\w*)\/(.+)$/.exec(key) ?? []
  if (!target) return undefined
  return { action: action as Order['action'], site: site ? siteOnly(site) : undefined, target, ended: !site }
}

export const linkToOrder = (order: Order) => ({ path: '/incidents/linkage', query: { order: formatOrderKey(order) } })

/** Returns the address or name by which a host is isolated, or undefined if that would cut off other machines too. */
export function findIsolationTarget(host: Schemas['CompromiseHost']): string | undefined {
  if (host.behind_relay || host.ambiguity === 'shared_address') return undefined
  if (host.address && host.ambiguity !== 'reassigned_address') return host.address
  return host.ambiguity === 'shared_name' ? undefined : host.host_name
}

/** Selects all that isolates a host. Its address also selects the orders that devices and agents got directly. */
export function selectIsolations({ host, isolation, orders = [] }: HostStory): OrderSelector[] {
  const elsewhere = orders.filter((o) => isActive(o) && !(isolation && o.addresses.includes(isolation.target)))
  const targets = [...(isolation ? [isolation.target] : []), ...elsewhere.map((o) => o.id)]
  return targets.map((target) => ({ target, site: host.site, action: 'isolate' }))
}

/** Reports whether a host is isolated, and not only by orders from a site above. */
export function mayChangeIsolation({ isolation, orders = [] }: HostStory): boolean {
  const active = orders.filter(isActive)
  return active.length ? active.some((o) => o.may_change) : !!isolation
}
