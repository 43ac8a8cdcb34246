import { computed, shallowRef, watch } from 'vue'
import { now, serverTime } from '../../clock'
import { session } from '../../session'

/** The user's reason for viewing evidence. The browser stores it only to save retyping: every fetch sends it and is audited with it. */
export interface Reason {
  why: string
  until: number
  /** The alert group that it covers. Without one it covers the shift. */
  group?: string
}

export const shiftHours = 8
const reasonsMax = 200
const key = 'fengsui.reasons'

/** Identifies one login of one user: no two sessions end at the same nanosecond. */
export const login = computed(() => (session.me ? `${session.me.site}/${session.me.number}/${session.me.until}` : ''))
const reasons = shallowRef<Reason[]>([])

function read() {
  try {
    const stored = JSON.parse(localStorage.getItem(key) ?? '') as { login: string; reasons: Reason[] }
    if (login.value && stored.login === login.value) return (reasons.value = [...stored.reasons])
  } catch {
    // there are none, or another version wrote them
  }
  localStorage.removeItem(key)
  reasons.value = []
}
watch([login, () => session.known], () => session.known && read(), { immediate: true, flush: 'sync' })
window.addEventListener('storage', (e) => e.key === key && (e.newValue ? read() : (reasons.value = [])))

function keep(list: Reason[]) {
  reasons.value = list.filter((r) => r.until > serverTime()).slice(-reasonsMax)
  localStorage.setItem(key, JSON.stringify({ login: login.value, reasons: reasons.value }))
}

/** The reason in force for a group: its own, or else that of the shift. */
export function reasonFor(group: string): Reason | undefined {
  const valid = reasons.value.filter((r) => r.until > now.value)
  return valid.find((r) => r.group === group) ?? valid.find((r) => !r.group)
}

export function state(why: string, group: string, shift: boolean) {
  const until = Math.min(serverTime() + shiftHours * 3_600_000, Date.parse(session.me?.until ?? '') || Infinity)
  keep([
    ...reasons.value.filter((r) => r.group !== group && (r.group || !shift)),
    { why, until, group: shift ? undefined : group },
  ])
}

export const withdraw = (reason: Reason) => keep(reasons.value.filter((r) => r !== reason))
