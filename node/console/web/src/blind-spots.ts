import { computed } from 'vue'
import type { Schemas } from './api/client'
import { hasRight } from './session'
import { tree } from './tree'
import { i18n } from './words'
import { localizedWording } from './words/wording'

export type BlindSpot = Schemas['BlindSpot']

/** Why this node may miss attacks, the worst first. They come with the tree, so no page says that all is well before they are known. */
export const blindSpots = computed(() => (tree.status?.blind_spots ?? []).filter((s) => s.severity !== 'note'))

/** Those that keep alerts from being raised. */
export const detectionGaps = computed(() => blindSpots.value.filter((s) => s.severity === 'blind' && !['no_notification', 'nobody_on_duty'].includes(s.id)))

/** The page on which it is mended, for who may open that. */
export function remedyOf(s: BlindSpot): { verb: string; to: string } | undefined {
  const sensors = { verb: 'sensors', to: '/sensors' }
  switch (s.id) {
    case 'no_source':
      return hasRight('system') ? { verb: 'setup', to: '/setup' } : sensors
    case 'no_rules':
      return hasRight('policies') ? { verb: 'rules', to: '/policies/rules' } : undefined
    case 'no_notification':
      return hasRight('system') ? { verb: 'channels', to: '/admin/notify' } : undefined
    case 'nobody_on_duty':
      return { verb: 'duty', to: '/duty' }
  }
  return sensors
}

/** What an empty list of alerts says: `usual`, unless there could be none. */
export function noAlertsText(usual: string): string {
  const { t } = i18n.global
  return detectionGaps.value.length ? t('blind.no_alerts', { why: detectionGaps.value.map((s) => localizedWording(s.title)).join(t('word.comma')) }) : usual
}
