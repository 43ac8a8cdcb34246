import { shallowRef } from 'vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { toast } from '../../toast'
import { i18n } from '../../words'

/** A change to the detection rules that it selects, such as disabling them or setting their level. */
export type Override = Schemas['RuleOverride']
/** The actions that the console can create. An existing override may also have another action, such as 'modify'. */
export type OverrideAction = 'disable' | 'enable' | 'level' | 'threshold'

const { t } = i18n.global

export const levels = ['critical', 'high', 'medium', 'low']
/** The policy that the user's last change of overrides has issued. */
export const changedOverrides = shallowRef<Schemas['Policy']>()
export async function changeOverrides(body: Schemas['OverrideRequest']) {
  const result = await unwrap(client.POST('/api/v1/rule-overrides', { body }))
  changedOverrides.value = result.policy
  return result
}

/** Parses a threshold in Suricata's syntax, such as "type limit, track by_src, count 1, seconds 60". */
const parseThreshold = (text = '') => Object.fromEntries(text.split(', ').map((part) => part.split(' ')))

/** Describes the effect of an override in the user's language. */
export function describeOverride(o: Override): string {
  if (o.action === 'level') return t('overrides.level_value', { level: t(`severity.${levels.indexOf(o.value!) + 1}`) })
  if (o.action === 'threshold') {
    const { type, track, count, seconds } = parseThreshold(o.value)
    if (seconds) return `${t(`overrides.track.${track}`)} · ${t(`overrides.type.${type}`, { count, seconds })}`
  }
  // 'modify' replaces the pattern in `value` with the text in `with`.
  if (o.action === 'modify') return `${t('overrides.action.modify')} ${o.value} → ${o.with ?? ''}`
  return `${t(`overrides.action.${o.action}`)} ${o.value ?? ''}`.trim()
}

export async function removeOverride(o: Override) {
  await changeOverrides({ name: o.name, remove: [o.text] })
  toast(t('overrides.removed'))
}
