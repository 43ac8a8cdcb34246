import { computed, shallowRef, watch } from 'vue'
import { now, serverTime } from '../../clock'
import { session } from '../../session'

/**
 * The user's reason for viewing evidence. The browser stores it only to save retyping. Every request for evidence
 * sends the reason, and the node records it in the audit log.
 */
export interface AccessReason {
  why: string
  until: number
  /** The alert group that it covers. Without one it covers the shift. */
  group?: string
}

/** The length of a work shift. No reason is valid for longer. */
export const shiftHours = 8
const reasonsMax = 200
const storageKey = 'fengsui.reasons'

/**
 * Identifies one login of one user, by site, user number and the session's end time. No two sessions end at the same
 * nanosecond.
 */
export const loginId = computed(() => (session.me ? `${session.me.site}/${session.me.number}/${session.me.until}` : ''))
const reasons = shallowRef<AccessReason[]>([])

function loadReasons() {
  try {
    const stored = JSON.parse(localStorage.getItem(storageKey) ?? '') as { login: string; reasons: AccessReason[] }
    if (loginId.value && stored.login === loginId.value) {
      reasons.value = [...stored.reasons]
      return
    }
  } catch {
    // Nothing is stored, or another version of the console wrote a different format.
  }
  localStorage.removeItem(storageKey)
  reasons.value = []
}
// `session.known` becomes true once the console has asked the node who is logged in.
watch([loginId, () => session.known], () => session.known && loadReasons(), { immediate: true, flush: 'sync' })
// Follow the changes that other tabs make.
window.addEventListener('storage', (e) => {
  if (e.key !== storageKey) return
  if (e.newValue) loadReasons()
  else reasons.value = []
})

function storeReasons(list: AccessReason[]) {
  reasons.value = list.filter((r) => r.until > serverTime()).slice(-reasonsMax)
  localStorage.setItem(storageKey, JSON.stringify({ login: loginId.value, reasons: reasons.value }))
}

/** The reason in force for a group: its own, or else that of the shift. */
export function reasonFor(group: string): AccessReason | undefined {
  const valid = reasons.value.filter((r) => r.until > now.value)
  return valid.find((r) => r.group === group) ?? valid.find((r) => !r.group)
}

/**
 * Records a reason for one alert group or for the whole shift. It replaces the group's earlier reason. A reason for
 * the shift also replaces the earlier reason for the shift.
 */
export function recordReason(why: string, group: string, forShift: boolean) {
  const until = Math.min(serverTime() + shiftHours * 3_600_000, Date.parse(session.me?.until ?? '') || Infinity)
  const isReplaced = (r: AccessReason) => r.group === group || (forShift && !r.group)
  storeReasons([...reasons.value.filter((r) => !isReplaced(r)), { why, until, group: forShift ? undefined : group }])
}

export const withdrawReason = (reason: AccessReason) => storeReasons(reasons.value.filter((r) => r !== reason))
