import { reactive } from 'vue'
import { client, onInterruption, Problem, backgroundHeaders, unwrap, type Me } from './api/client'

/**
 * The single session of the whole console. `me` is the logged-in user. `known` becomes true once the first check of the
 * session has finished.
 */
export const session = reactive({ me: null as Me | null, locked: false, known: false })

/** Reloads the logged-in user. The request counts as session activity only if `userActive` is true. */
export async function refreshSession(userActive = false): Promise<Me | null> {
  try {
    session.me = await unwrap(client.GET('/api/v1/me', { headers: userActive ? {} : backgroundHeaders }))
    session.locked = session.me.locked
  } catch (e) {
    if (!(e instanceof Problem) || e.code === 'unreachable') throw e
    // A logged-in user is logged out only by the code "login", which means that the session has ended.
    if (session.me && e.code !== 'login') throw e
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

/**
 * Polls the session. Typing, clicking and scrolling may send no request of their own, so the next poll reports them as
 * activity. Polling also lets an idle page learn that its session has been locked.
 */
export function watchActivity() {
  let active = false
  for (const event of ['keydown', 'pointerdown', 'wheel'])
    window.addEventListener(event, () => (active = true), { capture: true, passive: true })
  setInterval(() => {
    // A failure is ignored here, because the top bar already shows when the node does not answer.
    if (session.me) refreshSession(active).catch(() => undefined)
    active = false
  }, 10_000)
}

// Any request can find that the session has been locked or has ended.
onInterruption((code) => {
  if (code === 'locked') session.locked = true
  else session.me = null
})
