import { ref } from 'vue'
import { client } from './api/client'

let clockOffsetMs = 0 // milliseconds that the node's clock is ahead of this computer's

/** Returns the node's time, so that a wrong clock on the user's computer does not distort the age of an alert. */
export const serverTime = () => Date.now() + clockOffsetMs

/** The node's time, updated once a second. */
export const now = ref(serverTime())
window.setInterval(() => (now.value = serverTime()), 1000)

// The Date header is truncated to the second and is written at some time between request and response. The offset is
// corrected only when it is outside the range that this allows.
const requestStartTimes = new WeakMap<Request, number>()
client.use({
  onRequest: ({ request }) => void requestStartTimes.set(request, Date.now()),
  onResponse({ request, response }) {
    const date = Date.parse(response.headers.get('Date') ?? '')
    if (!date) return
    const minOffsetMs = date - Date.now()
    const maxOffsetMs = date + 1000 - (requestStartTimes.get(request) ?? 0)
    clockOffsetMs = Math.min(Math.max(clockOffsetMs, minOffsetMs), maxOffsetMs)
  },
})
