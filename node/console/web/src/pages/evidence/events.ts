import { computed, onScopeDispose, reactive, ref, shallowRef, watch } from 'vue'
import { isFresh, fetchDelayMs, type PlacedAlert } from './evidence'
import { backgroundHeaders } from '../../api/client'
import { listedTimeOf } from '../../replayed'
import { siteOnly } from '../../scope'
import { describeError } from '../../words/format'
import { buildOneOfCondition } from '../search/query-syntax'
import { runQuery } from '../search/search'
import { maskEncrypted, toResultRows, type Fields, type ResultRow } from '../search/rows'

export type SessionEvents = ReturnType<typeof useSessionEvents>
const eventsMax = 100
const retryMs = 5000

/**
 * Returns a condition that both the source and the destination have one of `values`, so it matches either direction.
 */
const matchBothEnds = (field: string, values: unknown[]) =>
  ['source', 'destination'].map((end) => buildOneOfCondition(`${end}.${field}`, values.map(String))).join(' ')
/** Returns a condition on the alert's two addresses. A PlacedAlert is an alert that is stored in the site's ledger. */
const addressFilter = (a: PlacedAlert) => matchBothEnds('ip', [a.src_ip, a.dest_ip])

/**
 * Returns the search expression for the events of an alert's session. It uses the flow ID, because only the last event
 * of a flow has the Community ID. Flow IDs are reused after a restart, so the addresses and ports must match too.
 */
function sessionFilter(a: PlacedAlert): string {
  const ports = a.src_port && a.dest_port && matchBothEnds('port', [a.src_port, a.dest_port])
  return [Number.isSafeInteger(a.flow_id) && `fengsui.flow.id:=${a.flow_id}`, addressFilter(a), ports]
    .filter(Boolean)
    .join(' ')
}

/** Adds `hours` to the time under which the alert is listed. For a replayed capture, that is the time of the replay. */
const shiftAlertTime = (a: PlacedAlert, hours: number) =>
  new Date(Date.parse(listedTimeOf(a)) + hours * 3_600_000).toJSON()
const searchLink = (a: PlacedAlert, q: string) => ({
  name: 'search',
  query: { in: 'events', from: shiftAlertTime(a, -1), to: shiftAlertTime(a, 1), scope: a.origin, q },
})
export const sessionSearchLink = (a: PlacedAlert) => searchLink(a, sessionFilter(a))
export const endpointsSearchLink = (a: PlacedAlert) => searchLink(a, addressFilter(a))

/**
 * Returns the time of an event's packets. For a replayed capture, `@timestamp` is the time of the replay and
 * `fengsui.time.claimed` is the original time.
 */
export const eventTimeOf = (e: Fields) => e['fengsui.time.claimed'] ?? e['@timestamp'] ?? ''
/** Converts to microseconds, because one millisecond may hold several requests. */
const toMicroseconds = (at: string) =>
  Math.floor(Date.parse(at) / 1000) * 1e6 + Math.floor(Number(`0${/\.\d+/.exec(at)?.[0] ?? ''}`) * 1e6)

/**
 * Returns the HTTP request that an alert belongs to: the last one that began before the alert. `among` in the result
 * is the number of requests in the session.
 *
 * One packet can both trigger an alert on a response and start the next request. For such an alert, a request with
 * exactly the alert's time is therefore used only if there is no earlier one.
 */
export function findRequestBeforeAlert(
  events: Fields[],
  a: Pick<PlacedAlert, 'time' | 'src_ip' | 'src_port' | 'http_status'>,
) {
  const requests = events
    .filter((e) => e['http.request.method'])
    .sort((x, y) => toMicroseconds(eventTimeOf(x)) - toMicroseconds(eventTimeOf(y)))
  const microsBeforeAlert = (e: Fields) => toMicroseconds(a.time) - toMicroseconds(eventTimeOf(e))
  const isResponseAlert = (e: Fields) =>
    e['destination.ip'] === a.src_ip && e['destination.port'] === String(a.src_port)
  const beganBeforeAlert = (e: Fields) =>
    microsBeforeAlert(e) > 0 || (microsBeforeAlert(e) === 0 && !isResponseAlert(e))
  const request = requests.findLast(beganBeforeAlert) ?? requests.find((e) => microsBeforeAlert(e) === 0)
  const status = Number(request?.['http.response.status_code']) || undefined
  if (!request || (a.http_status && status !== a.http_status)) return undefined
  return {
    method: request['http.request.method'],
    url: maskEncrypted(request['url.original']),
    host: maskEncrypted(request['url.domain']),
    status,
    among: requests.length,
  }
}

/**
 * Loads the stored events of an alert's session. The user need not state a reason for the access, as is required for
 * raw evidence, because the events are masked like any search result.
 */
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
      scope: siteOnly(a.origin),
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
    // Events take a few seconds to reach the store, so search again while the alert is under a minute old (isFresh).
    // Searches are audited, so stop once the result is settled. An HTTP session is settled only if the alert's request
    // was found and is the only one: among several requests, the right one may not have been stored yet.
    // backgroundHeaders keep the repeated search from counting as activity of the user.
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
      // The delay avoids a search for each alert that the user only steps past in the list.
      if (a?.flow_id) timer = window.setTimeout(() => load(a), fetchDelayMs)
    },
    { immediate: true },
  )
  onScopeDispose(cancel)
  return reactive({ rows, more: omittedCount, partial, error, request })
}
