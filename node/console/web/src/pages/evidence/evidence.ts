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

/** The delay before fetching, so that alerts that the user steps past in the list are neither fetched nor audited. */
export const fetchDelayMs = 300
/** A node writes the packets 30 s after the alert, unless their flow has ended before. */
export const isFresh = (a: PlacedAlert) => serverTime() - Date.parse(a.received) < 60_000
const retryMs = 4000

/** An approval is valid for one fetch, so its result is kept for when the user returns. */
let approved: { id: string; fetched: Schemas['Exhibit'] } | undefined
watch(loginId, () => (approved = undefined), { flush: 'sync' })
/** `rules.second` lists the actions that a second person must approve, and "raw" is the viewing of raw data. */
const needsApproval = () => !!session.me?.rules.second?.includes('raw')

export const decodeCapture = (e: Schemas['Exhibit']) => Uint8Array.from(atob(e.capture ?? ''), (c) => c.charCodeAt(0))

/** Loads the evidence of an alert. It loads automatically while a reason is in force, unless each fetch would file a request for approval. */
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
    const code = answer.status === 'rejected' && answer.reason instanceof Problem ? answer.reason.code : ''
    busy.value = waiting.value = code === 'not_found' && isFresh(a) && !needsApproval()
    if (answer.status === 'fulfilled') {
      fetched.value = answer.value
      if (needsApproval()) approved = { id: a.id, fetched: answer.value }
    } else if (waiting.value) timer = window.setTimeout(load, retryMs)
    else
      error.value = i18n.global.te(`evidence.problem.${code}`)
        ? i18n.global.t(`evidence.problem.${code}`, { site: nameOf(a.origin) })
        : describeError(answer.reason)
  }

  watch(
    () => alert()?.id,
    (id) => {
      reset()
      if (id && id === approved?.id) fetched.value = approved.fetched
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
    fetch(text: string, forShift: boolean) {
      const reasonCoversShift = !reason.value?.group
      const isRepeated = text === reason.value?.why && forShift === reasonCoversShift
      if (!isRepeated) recordReason(text, group(), forShift) // repeating a reason does not extend it
      reset()
      busy.value = true
      return load()
    },
    withdraw() {
      if (reason.value) withdrawReason(reason.value)
      approved = undefined
      reset()
    },
  })
}
