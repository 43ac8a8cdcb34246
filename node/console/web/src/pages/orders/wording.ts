import { isBeingLifted, type Order, type Outcome } from './order'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { toast, type Toast } from '../../toast'
import { allSites, nameOf } from '../../tree'
import { i18n } from '../../words'
import { formatCount } from '../../words/format'
import { translateServerText } from '../../words/server-text'
import { formatConditions } from '../alerts/exception'

const { t } = i18n.global
const maxNoticesInToast = 2
const maxTargetsNamed = 3

export function formatTargets(targets: string[]): string {
  const first = targets.slice(0, maxTargetsNamed).join(', ')
  return targets.length > maxTargetsNamed ? t('orders.more_targets', { first, n: targets.length }) : first
}

/** Names an order's host, the addresses that have not been lifted alone, or the alerts that it silences. */
export function formatTarget({ action, addresses, target, alerts, except }: Order): string {
  if (!alerts) return formatTargets(action === 'block' && addresses.length ? addresses : target.split(','))
  const ends = (alerts.source || alerts.destination) && `${alerts.source || '*'} → ${alerts.destination || '*'}`
  return joinParts(alerts.rule, alerts.indicator, alerts.entity, ends, formatConditions(except))
}

export const formatOrder = (order: Order) => `${t(`orders.action.${order.action}`)} ${formatTarget(order)}`

type Scope = Pick<Order, 'site' | 'subtree' | 'excluded' | 'device'>

export function formatScope({ site, subtree, excluded, device }: Scope): string {
  if (device) return joinParts(nameOf(site), t('orders.place.kind.device', { name: device }))
  const isLeaf = allSites().some((s) => s.site === site && !s.children.length)
  const scope = subtree && !isLeaf ? t('orders.scope.subtree', { site: nameOf(site) }) : nameOf(site)
  return excluded?.length ? t('orders.scope.except', { scope, sites: joinParts(...excluded.map(formatScope)) }) : scope
}

export function formatOutcome({ state, in_force, wanted }: Outcome): string {
  const word = t(`orders.state.${state}`)
  return state === 'partial' && in_force ? `${word} ${in_force}/${wanted}` : word
}

/** Like `formatOutcome`, and names the action. Of an isolation it also says if the host is not cut off from all others. */
export function formatActionOutcome(action: 'block' | 'isolate', outcome: Outcome): string {
  if (action === 'block' && outcome.state === 'in_force') return t('orders.blocked')
  const text = t(`orders.outcome.${action}`, { state: formatOutcome(outcome) })
  const isLimited = action === 'isolate' && outcome.reach && outcome.reach !== 'all'
  return joinParts(text, isLimited && t(`orders.reach.${outcome.reach}`))
}

/** Writes the numbers of attackers that are blocked wholly and in part. */
export const formatBlockCounts = (states: Record<string, number> = {}) =>
  joinParts(...['in_force', 'partial'].map((s) => states[s] && t(`orders.count.${s}`, { n: formatCount(states[s]) })))

export function formatState(order: Order): string {
  if (isBeingLifted(order)) return t('orders.state.lifting')
  return order.outcome.state === 'ended' ? t(`orders.state.${order.state}`) : formatOutcome(order.outcome)
}

/** Writes the sites at which an order is wanted as the sum of their states. */
export function formatTally(tally: Order['sites']): string {
  const parts = (['in_force', 'pending', 'declined', 'refused', 'unconfirmed'] as const)
    .filter((state) => tally[state])
    .map((state) => t(`orders.tally.${state}`, { n: formatCount(tally[state]) }))
  return `${t('orders.tally.wanted', { n: formatCount(tally.wanted) })} = ${parts.join(' + ')}`
}

/** Returns the reason for an effect's state: that of a place in this state, or else the summary. */
export function explainEffect({ state, places, summary }: Schemas['BlockingEffect']): string {
  const place =
    places.find((p) => p.ends_early && state !== 'failed') ??
    places.find((p) => p.state === state && (state !== 'in_force' || p.partial) && p.detail)
  const reason = translateServerText(place?.detail ?? summary)
  return place && places.length > 1
    ? joinParts(t(`orders.place.kind.${place.kind}`, { name: place.name }), reason)
    : reason
}

/** Reports an action, with the node's notices of where it takes effect late or never. */
export function toastWithNotices(text: string, notices: string[], undo?: Toast['undo']) {
  function compose() {
    const parts = [text, ...notices.slice(0, maxNoticesInToast).map((notice) => translateServerText(notice))]
    if (notices.length > maxNoticesInToast)
      parts.push(t('orders.more_notices', { n: notices.length - maxNoticesInToast }))
    return parts.join(t('alert_list.separator'))
  }
  toast(compose, undo, { warning: notices.length > 0 })
}
