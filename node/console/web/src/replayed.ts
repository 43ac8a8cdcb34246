import type { Alert } from './api/client'
import { i18n } from './words'
import { formatDateTime } from './words/time'

type Timed = Pick<Alert, 'time' | 'detected' | 'metadata'>

/** The time under which an alert is listed: that of its packet, or for a replayed capture that of the replay. */
export const listedTimeOf = (a: Timed) => (a.metadata?.fengsui_replay ? a.detected : a.time)

/** Returns a note with the original time of a replayed capture, or '' for other alerts. */
export function replayNote(a: Timed, named = false): string {
  const name = a.metadata?.fengsui_replay?.[0]
  return name
    ? i18n.global.t(named ? 'replay.description' : 'replay.captured_at', { name, at: formatDateTime(a.time) })
    : ''
}
