import { computed } from 'vue'
import type { Schemas } from './api/client'
import { hasRight } from './session'
import { tree } from './tree'
import { i18n } from './words'
import { localizedWording } from './words/wording'

export type BlindSpot = Schemas['BlindSpot']

/**
 * Reasons why this node may miss attacks, worst first. They are loaded together with the tree of sites, so no page
 * reports a healthy state before they are known.
 */
export const blindSpots = computed(() => (tree.status?.blind_spots ?? []).filter((s) => s.severity !== 'note'))

/**
 * The blind spots that prevent alerts from being raised. The severity "blind" also covers alerts that are raised but
 * reach nobody, so those two blind spots are left out.
 */
export const detectionGaps = computed(() =>
  blindSpots.value.filter((s) => s.severity === 'blind' && !['no_notification', 'nobody_on_duty'].includes(s.id)),
)

/**
 * Returns the page on which a blind spot can be fixed, if the user may open it. `verb` selects the label of the link.
 */
export function remedyOf(s: BlindSpot): { verb: string; to: string } | undefined {
  const sensors = { verb: 'sensors', to: '/sensors' }
  switch (s.id) {
    case 'no_source':
      return hasRight('system') ? { verb: 'setup', to: '/setup' } : sensors
    case 'no_rules':
      return hasRight('policies') ? { verb: 'rules', to: '/policies/rules' } : undefined
    case 'device_alerts_offered':
    case 'device_alerts_held':
      return hasRight('policies') ? { verb: 'devices', to: '/policies/devices' } : undefined
    case 'no_notification':
      return hasRight('system') ? { verb: 'channels', to: '/admin/notify' } : undefined
    case 'nobody_on_duty':
      return { verb: 'duty', to: '/duty' }
  }
  return sensors
}

/** Returns the text for an empty list of alerts: `usual`, unless a blind spot prevents alerts. */
export function noAlertsText(usual: string): string {
  const { t } = i18n.global
  return detectionGaps.value.length
    ? t('blind_spots.no_alerts', {
        why: detectionGaps.value.map((s) => localizedWording(s.title)).join(t('word.comma')),
      })
    : usual
}
