import { reactive } from 'vue'
import { client, onInterruption, Problem, backgroundHeaders, unwrap, type Me } from './api/client'

/** The logged-in user. There is a single session for the whole console. */
export const session = reactive({ me: null as Me | null, locked: false, known: false })

export async function refreshSession(userActive = false): Promise<Me | null> {
  try {
    session.me = await unwrap(client.GET('/api/v1/me', { headers: userActive ? {} : backgroundHeaders }))
    session.locked = session.me.locked
  } catch (e) {
    if (!(e instanceof Problem) || e.code === 'unreachable' || (session.me && e.code !== 'login')) throw e
    session.me = null
  }
  session.known = true
  return session.me
}

export function hasRight(right: string): boolean {
  return session.me?.rights.includes(right as Me['rights'][number]) ?? false
}

export async function logOut() {
  await unwrap(client.POST('/api/v1/logout')).catch(() => undefined)
  session.me = null
}

export async function lock() {
  await unwrap(client.POST('/api/v1/me/lock'))
  session.locked = true
}

/** Polls the session, and reports typing or scrolling as activity even though it sends no request. Polling also locks a page that makes no requests. */
export function watchActivity() {
  let active = false
  for (const event of ['keydown', 'pointerdown', 'wheel'])
    window.addEventListener(event, () => (active = true), { capture: true, passive: true })
  setInterval(() => {
    if (session.me) refreshSession(active).catch(() => undefined) // the top bar says that the node does not answer
    active = false
  }, 10_000)
}

onInterruption((code) => {
  if (code === 'locked') session.locked = true
  else session.me = null
})
