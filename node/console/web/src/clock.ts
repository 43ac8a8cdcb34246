import { ref } from 'vue'
import { client } from './api/client'

let clockOffsetMs = 0 // milliseconds that the node's clock is ahead of this computer's

/** The node's time. A desk whose own clock is wrong must not make an alert look older or younger than it is. */
export const serverTime = () => Date.now() + clockOffsetMs

/** The node's time, once a second. */
export const now = ref(serverTime())
window.setInterval(() => (now.value = serverTime()), 1000)

// An answer's date is cut to the second, and was written at some moment between question and answer: only what that cannot explain is corrected.
const requestStartTimes = new WeakMap<Request, number>()
client.use({
  onRequest: ({ request }) => void requestStartTimes.set(request, Date.now()),
  onResponse({ request, response }) {
    const date = Date.parse(response.headers.get('Date') ?? '')
    if (date) clockOffsetMs = Math.min(Math.max(clockOffsetMs, date - Date.now()), date + 1000 - (requestStartTimes.get(request) ?? 0))
  },
})
