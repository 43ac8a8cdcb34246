import { computed, reactive, ref } from 'vue'
import type { Alert } from './api/client'
import { now, serverTime } from './clock'

const batchDelayMs = 250 // a burst of thousands of alerts is rendered four times a second, not once for each
const reconnectDelayMs = 1000
const gracePeriodMs = 3000 // a stream that reconnects within this time does not count as broken
const silenceTimeoutMs = 10_000 // a connection that drops all packets raises no error

const lostAt = ref(0) // when the alert stream broke; 0 while it is connected or unused
const lastResponseAt = ref(0) // when the node last answered the periodic poll; 0 while no poll is running

/** Whether the page's data is stale (`broken`), and the time at which it was last current. */
export const live = reactive({
  broken: computed(
    () =>
      (lostAt.value > 0 && now.value - lostAt.value > gracePeriodMs) ||
      (lastResponseAt.value > 0 && now.value - lastResponseAt.value > silenceTimeoutMs),
  ),
  last: computed(() => new Date(Math.min(lostAt.value || now.value, lastResponseAt.value || now.value))),
})

/** Records a response to the periodic poll of the node. Call it with false when polling stops. */
export function recordResponse(expecting = true) {
  lastResponseAt.value = expecting ? serverTime() : 0
}

type Listener = (fresh: Alert[]) => void
const listeners = new Set<Listener>()
let closeStream: () => void

/**
 * Passes new alerts to `listener`, newest first, until the returned function is called. All listeners of a page share
 * one stream.
 */
export function subscribeToAlerts(listener: Listener): () => void {
  if (!listeners.size) closeStream = openAlertStream()
  listeners.add(listener)
  return () => {
    if (listeners.delete(listener) && !listeners.size) closeStream()
  }
}

/**
 * Keeps the stream open, resuming after the last alert received. It reconnects by itself, because the browser's own
 * reconnection stops permanently at the first error response.
 */
function openAlertStream(): () => void {
  let stream: EventSource
  let position = ''
  let fresh: Alert[] = []
  let flushTimer = 0
  let reconnectTimer = 0

  function flush() {
    const list = fresh.reverse()
    fresh = []
    flushTimer = 0
    listeners.forEach((listener) => listener(list))
  }
  function open() {
    stream = new EventSource('/api/v1/alerts/tail' + (position && `?after=${encodeURIComponent(position)}`))
    stream.onopen = () => (lostAt.value = 0)
    stream.onmessage = (e) => {
      position = e.lastEventId
      fresh.push(JSON.parse(e.data as string) as Alert)
      flushTimer ||= window.setTimeout(flush, batchDelayMs)
    }
    stream.onerror = () => {
      stream.close()
      lostAt.value ||= serverTime()
      reconnectTimer = window.setTimeout(open, reconnectDelayMs)
    }
  }
  open()
  return () => {
    clearTimeout(flushTimer)
    clearTimeout(reconnectTimer)
    stream.close()
    lostAt.value = 0
  }
}
