import { isBeingLifted, type Order } from './order'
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

/** Names an order's address or host, or the alerts that it silences. */
export function formatTarget({ target, alerts, except }: Order): string {
  if (!alerts) return target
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

export function formatState(order: Order): string {
  if (isBeingLifted(order)) return t('orders.state.lifting')
  const isPartial = order.sites.in_force > 0 && order.sites.in_force < order.sites.wanted
  return t(`orders.state.${isPartial ? 'partial' : order.state}`)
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
  const place = places.find((p) => p.state === state && state !== 'in_force' && p.detail)
  return translateServerText(place?.detail ?? summary)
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
