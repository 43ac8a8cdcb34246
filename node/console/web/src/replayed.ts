import type { Alert } from './api/client'
import { i18n } from './words'
import { formatDateTime } from './words/time'

type Timed = Pick<Alert, 'time' | 'detected' | 'metadata'>

/**
 * Returns the time under which an alert is listed. That is normally `time`, the time of its packet. An alert from a
 * replayed capture has the file's name in `fengsui_replay`, and is listed under `detected`, the time of the replay.
 */
export const listedTimeOf = (a: Timed) => (a.metadata?.fengsui_replay ? a.detected : a.time)

/** Returns a note with the event's own time if the alert was raised long after it was logged, and otherwise ''. */
export function oldLogNote(a: Timed): string {
  const dayMs = 86_400_000
  const isOld = a.metadata?.fengsui_host && Date.parse(a.detected) - Date.parse(listedTimeOf(a)) >= dayMs
  const at = a.metadata?.fengsui_logged_at?.[0] ?? (isOld ? a.time : '')
  return at && i18n.global.t('alerts.logged_at', { at: formatDateTime(at) })
}

/** Returns a note with the original time of a replayed capture, or '' for other alerts. `named` adds its name. */
export function replayNote(a: Timed, named = false): string {
  const name = a.metadata?.fengsui_replay?.[0]
  return name
    ? i18n.global.t(named ? 'replay.description' : 'replay.captured_at', { name, at: formatDateTime(a.time) })
    : ''
}
