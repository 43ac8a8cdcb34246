import { computed, onScopeDispose, reactive, ref, shallowRef, watch } from 'vue'
import { loginId, reasonFor, recordReason, withdrawReason } from './reason'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { hasRight, session } from '../../session'
import { nameOf } from '../../tree'
import { i18n } from '../../words'
import { describeError } from '../../words/format'

export type PlacedAlert = Schemas['PlacedAlert']
export type Evidence = ReturnType<typeof useEvidence>

/** Every fetch is audited. This delay avoids a fetch for each alert that the user only steps past in the list. */
export const fetchDelayMs = 300
/**
 * Reports whether an alert is so new that its packets may not be stored yet. A node stores them when their flow ends,
 * or at the latest 30 s after the alert.
 */
export const isFresh = (a: PlacedAlert) => serverTime() - Date.parse(a.received) < 60_000
const retryMs = 4000

/** An approval is valid for only one fetch, so the result is kept in case the user returns to the alert. */
let lastApproved: { id: string; fetched: Schemas['Exhibit'] } | undefined
watch(loginId, () => (lastApproved = undefined), { flush: 'sync' })
/** `rules.second` lists the actions that a second person must approve, and "raw" is the viewing of raw data. */
const needsApproval = () => !!session.me?.rules.second?.includes('raw')

export const decodeCapture = (e: Schemas['Exhibit']) => Uint8Array.from(atob(e.capture ?? ''), (c) => c.charCodeAt(0))

/**
 * Loads the evidence of an alert, which the API calls an exhibit. A user must give a reason for viewing evidence, and
 * that reason covers one alert group or the whole shift. While a reason covers the alert, the evidence loads
 * automatically, unless each fetch needs a second person's approval.
 */
export function useEvidence(alert: () => PlacedAlert | undefined, group: () => string) {
  const fetched = shallowRef<Schemas['Exhibit']>()
  const busy = ref(false)
  /** The node has not yet written the packets of a fresh alert, so the fetch will be repeated. */
  const waiting = ref(false)
  const error = ref('')
  /** Whether the site that raised the alert has stored any evidence for it. */
  const kept = computed(() => !!(alert()?.metadata?.evidence || alert()?.events?.length))
  const reason = computed(() => reasonFor(group()))
  let controller: AbortController | undefined
  let timer = 0

  function reset() {
    clearTimeout(timer)
    controller?.abort()
    busy.value = waiting.value = false
    error.value = ''
    fetched.value = undefined
  }

  async function load() {
    const a = alert()
    if (!a || !reason.value) return reset()
    const { signal } = (controller = new AbortController())
    const call = client.POST('/api/v1/triage/groups/{id}/evidence', {
      signal,
      params: { path: { id: a.id } },
      body: { why: reason.value.why },
    })
    const [answer] = await Promise.allSettled([unwrap(call)])
    if (signal.aborted) return
    if (answer.status === 'fulfilled') {
      busy.value = waiting.value = false
      fetched.value = answer.value
      if (needsApproval()) lastApproved = { id: a.id, fetched: answer.value }
      return
    }
    const code = answer.reason instanceof Problem ? answer.reason.code : ''
    const willRetry = code === 'not_found' && isFresh(a) && !needsApproval()
    busy.value = waiting.value = willRetry
    if (willRetry) {
      timer = window.setTimeout(load, retryMs)
      return
    }
    const messageKey = `evidence.problem.${code}`
    error.value = i18n.global.te(messageKey)
      ? i18n.global.t(messageKey, { site: nameOf(a.origin) })
      : describeError(answer.reason)
  }

  watch(
    () => alert()?.id,
    (id) => {
      reset()
      if (id && id === lastApproved?.id) fetched.value = lastApproved.fetched
      else if (kept.value && hasRight('raw') && reason.value && !needsApproval()) {
        busy.value = true
        timer = window.setTimeout(load, fetchDelayMs)
      }
    },
    { immediate: true },
  )
  onScopeDispose(reset)

  return reactive({
    fetched,
    busy,
    waiting,
    error,
    kept,
    reason,
    /** Records `text` as the user's reason, for the whole shift or only for this group, and loads the evidence. */
    fetch(text: string, forShift: boolean) {
      const reasonCoversShift = !reason.value?.group
      const isRepeated = text === reason.value?.why && forShift === reasonCoversShift
      if (!isRepeated) recordReason(text, group(), forShift) // repeating a reason does not extend it
      reset()
      busy.value = true
      return load()
    },
    /** Withdraws the reason and discards the loaded evidence. */
    withdraw() {
      if (reason.value) withdrawReason(reason.value)
      lastApproved = undefined
      reset()
    },
  })
}
