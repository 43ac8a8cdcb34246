import { client, unwrap, type Schemas } from '../../api/client'
import { toast } from '../../toast'
import { i18n } from '../../words'

export type Override = Schemas['RuleOverride']
export type OverrideAction = 'disable' | 'enable' | 'level' | 'threshold'

const { t } = i18n.global

export const levels = ['critical', 'high', 'medium', 'low']
export const changeOverrides = (body: Schemas['OverrideRequest']) =>
  unwrap(client.POST('/api/v1/rule-overrides', { body }))

/** Describes the effect of an override in the user's language. */
export function describeOverride(o: Override): string {
  const { type, track, count, seconds } = Object.fromEntries((o.value ?? '').split(', ').map((part) => part.split(' ')))
  if (o.action === 'level') return t('overrides.level_is', { level: t(`severity.${levels.indexOf(o.value!) + 1}`) })
  if (o.action === 'threshold' && seconds)
    return `${t(`overrides.track.${track}`)} · ${t(`overrides.type.${type}`, { count, seconds })}`
  if (o.action === 'modify') return `${t('overrides.action.modify')} ${o.value} → ${o.with ?? ''}`
  return `${t(`overrides.action.${o.action}`)} ${o.value ?? ''}`.trim()
}

export async function removeOverride(o: Override) {
  await changeOverrides({ name: o.name, remove: [o.text] })
  toast(t('overrides.removed'))
}
