import { computed, reactive, ref } from 'vue'
import type { Alert } from './api/client'
import { now, serverTime } from './clock'

const batchDelayMs = 250 // milliseconds: a burst of thousands is drawn four times a second, not once for each
const reconnectDelayMs = 1000
const gracePeriodMs = 3000 // a stream that is back by then was not broken
const silenceTimeoutMs = 10_000 // a line that swallows everything gives no error

const lostAt = ref(0)
const lastResponseAt = ref(0)

/** Whether what the page shows is current, and if not, of when it is. */
export const live = reactive({
  broken: computed(
    () => (lostAt.value > 0 && now.value - lostAt.value > gracePeriodMs) || (lastResponseAt.value > 0 && now.value - lastResponseAt.value > silenceTimeoutMs),
  ),
  last: computed(() => new Date(Math.min(lostAt.value || now.value, lastResponseAt.value || now.value))),
})

/** Whoever asks the node every few seconds tells of each answer here, and with false that none is expected any more. */
export function recordResponse(expecting = true) {
  lastResponseAt.value = expecting ? serverTime() : 0
}

type Listener = (fresh: Alert[]) => void
const listeners = new Set<Listener>()
let closeStream: () => void

/** Hands new alerts to take, the newest first, until the returned function is called. All listeners of a page share one stream. */
export function subscribeToAlerts(listener: Listener): () => void {
  if (!listeners.size) closeStream = openAlertStream()
  listeners.add(listener)
  return () => {
    if (listeners.delete(listener) && !listeners.size) closeStream()
  }
}

/** Keeps a stream open, going on behind the last alert it saw. The browser would do that too, but gives up for good at the first refusal. */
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
