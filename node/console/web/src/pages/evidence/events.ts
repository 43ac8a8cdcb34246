import { computed, onScopeDispose, reactive, ref, shallowRef, watch } from 'vue'
import { isFresh, fetchDelayMs, type PlacedAlert } from './evidence'
import { backgroundHeaders } from '../../api/client'
import { listedTimeOf } from '../../replayed'
import { describeError } from '../../words/format'
import { buildOneOfCondition } from '../search/query-syntax'
import { runQuery } from '../search/search'
import { maskEncrypted, toResultRows, type Fields, type ResultRow } from '../search/rows'

export type SessionEvents = ReturnType<typeof useSessionEvents>
const eventsMax = 100
const retryMs = 5000

const matchBothEnds = (field: string, values: unknown[]) =>
  ['source', 'destination'].map((end) => buildOneOfCondition(`${end}.${field}`, values.map(String))).join(' ')
const addressFilter = (a: PlacedAlert) => matchBothEnds('ip', [a.src_ip, a.dest_ip])

/** Only a flow's last event has its Community ID, but all have its number. Numbers start again at a restart, so addresses and ports are compared too. */
function sessionFilter(a: PlacedAlert): string {
  const ports = a.src_port && a.dest_port && matchBothEnds('port', [a.src_port, a.dest_port])
  return [Number.isSafeInteger(a.flow_id) && `fengsui.flow.id:=${a.flow_id}`, addressFilter(a), ports]
    .filter(Boolean)
    .join(' ')
}

const shiftAlertTime = (a: PlacedAlert, hours: number) =>
  new Date(Date.parse(listedTimeOf(a)) + hours * 3_600_000).toJSON()
const searchLink = (a: PlacedAlert, q: string) => ({
  name: 'search',
  query: { in: 'events', from: shiftAlertTime(a, -1), to: shiftAlertTime(a, 1), scope: a.origin, q },
})
export const sessionSearchLink = (a: PlacedAlert) => searchLink(a, sessionFilter(a))
export const endpointsSearchLink = (a: PlacedAlert) => searchLink(a, addressFilter(a))

/** Returns the packets' own time. The event of a replayed capture has it in addition to the time of the replay. */
export const eventTimeOf = (e: Fields) => e['fengsui.time.claimed'] ?? e['@timestamp'] ?? ''
/** Converts to microseconds, because one millisecond may hold several requests. */
const toMicroseconds = (at: string) =>
  Math.floor(Date.parse(at) / 1000) * 1e6 + Math.floor(Number(`0${/\.\d+/.exec(at)?.[0] ?? ''}`) * 1e6)

/**
 * Returns the last request that began before an alert. The packet that triggers the evaluation of a response may also be the one that starts the next
 * request.
 */
export function findRequestBeforeAlert(
  events: Fields[],
  a: Pick<PlacedAlert, 'time' | 'src_ip' | 'src_port' | 'http_status'>,
) {
  const requests = events
    .filter((e) => e['http.request.method'])
    .sort((x, y) => toMicroseconds(eventTimeOf(x)) - toMicroseconds(eventTimeOf(y)))
  const age = (e: Fields) => toMicroseconds(a.time) - toMicroseconds(eventTimeOf(e))
  const isResponseAlert = (e: Fields) =>
    e['destination.ip'] === a.src_ip && e['destination.port'] === String(a.src_port)
  const beganBeforeAlert = (e: Fields) => age(e) > 0 || (age(e) === 0 && !isResponseAlert(e))
  const e = requests.findLast(beganBeforeAlert) ?? requests.find((e) => age(e) === 0)
  const status = Number(e?.['http.response.status_code']) || undefined
  if (!e || (a.http_status && status !== a.http_status)) return undefined
  return {
    method: e['http.request.method'],
    url: maskEncrypted(e['url.original']),
    host: maskEncrypted(e['url.domain']),
    status,
    among: requests.length,
  }
}

/** Loads the stored events of an alert's session. No reason is required, because they are masked like any search result. */
export function useSessionEvents(alert: () => PlacedAlert | undefined) {
  const rows = shallowRef<ResultRow[]>()
  const omittedCount = ref(0)
  const partial = ref(false)
  const error = ref('')
  let controller: AbortController | undefined
  let timer = 0

  function cancel() {
    clearTimeout(timer)
    controller?.abort()
  }
  async function load(a: PlacedAlert, headers = {}) {
    const { signal } = (controller = new AbortController())
    const body = {
      store: 'events' as const,
      expr: sessionFilter(a),
      scope: `${a.origin}!`, // "!" leaves out the sites below
      since: shiftAlertTime(a, -1),
      until: shiftAlertTime(a, 1),
      limit: eventsMax,
    }
    const [answer] = await Promise.allSettled([runQuery(body, { signal, headers })])
    if (signal.aborted) return
    error.value = answer.status === 'rejected' ? describeError(answer.reason) : ''
    if (answer.status === 'rejected') return
    rows.value = toResultRows(answer.value).reverse()
    omittedCount.value = Math.max(answer.value.matched - rows.value.length, 0)
    partial.value = !answer.value.complete
    // Events take a few seconds to reach the store. Searches are audited, so repeat them no more than necessary.
    const settled = a.app_proto === 'http' ? request.value?.among === 1 : rows.value.length > 0
    if (!settled && isFresh(a)) timer = window.setTimeout(() => load(a, backgroundHeaders), retryMs)
  }
  const request = computed(() => {
    const a = alert()
    return a && findRequestBeforeAlert(rows.value?.map((r) => r.fields) ?? [], a)
  })

  watch(
    () => alert()?.id,
    () => {
      cancel()
      rows.value = undefined
      omittedCount.value = 0
      error.value = ''
      const a = alert()
      if (a?.flow_id) timer = window.setTimeout(() => load(a), fetchDelayMs)
    },
    { immediate: true },
  )
  onScopeDispose(cancel)
  return reactive({ rows, more: omittedCount, partial, error, request })
}
