import createClient from 'openapi-fetch'
import { fetchWithRetry } from './resend'
import type { components, paths } from './schema'

export type Schemas = components['schemas']
export type Alert = Schemas['Alert']
export type Me = Schemas['Me']

/** An error response of the node (RFC 9457). `code` is a stable identifier, and `zh` holds the texts in Chinese. */
export class Problem extends Error {
  constructor(
    readonly code: string,
    detail: string,
    readonly hint = '',
    readonly status = 0,
    readonly zh?: { detail: string; hint?: string },
  ) {
    super(detail)
  }
}

const client = createClient<paths>({ baseUrl: '/', fetch: fetchWithRetry })

/** For Accept-Language: the language chosen in the console, which need not be the browser's. */
export const language = () => document.documentElement.lang

/** The token in the address of a wall display, or ''. With it, the console shows only the wall and needs no login. */
export const wallToken = typeof location === 'undefined' ? '' : findWallToken(location.pathname + location.hash)

function findWallToken(address: string): string {
  return /^\/situation\/wall#(fst_[\w-]+)$/.exec(address)?.[1] ?? ''
}

/** A wall's token reads one route, which returns what the wall draws of another's answer. See node/api/wall.go. */
function askAsWall(request: Request) {
  const { pathname, search } = new URL(request.url)
  const query = new URLSearchParams({ part: pathname.replace('/api/v1', '') + search })
  request.headers.set('Authorization', `Bearer ${wallToken}`)
  return new Request(`/api/v1/wall?${query}`, { headers: request.headers, signal: request.signal })
}

client.use({
  onRequest({ request }) {
    if (!request.headers.has('Accept-Language')) request.headers.set('Accept-Language', language())
    return wallToken ? askAsWall(request) : undefined
  },
})

/** Called by any request that finds the session ended, or locked until a second factor is given. */
let interruptionHandler: (code: string) => void = () => undefined
export function onInterruption(f: (code: string) => void) {
  interruptionHandler = f
}

type CallResult<T> = { data?: T; error?: unknown; response: Response }

/** Returns the data of an API response, or throws its Problem. */
async function unwrap<T>(call: Promise<CallResult<T>>): Promise<T> {
  let answer: CallResult<T>
  try {
    answer = await call
  } catch {
    throw new Problem('unreachable', '')
  }
  if (answer.response.ok) return answer.data as T
  const e = (answer.error ?? {}) as Partial<Schemas['ErrorModel']>
  const zh = e.detail_zh ? { detail: e.detail_zh, hint: e.hint_zh } : undefined
  const problem = new Problem(
    e.code ?? 'unreadable',
    e.detail ?? answer.response.statusText,
    e.hint,
    answer.response.status,
    zh,
  )
  if (problem.code === 'login' || problem.code === 'locked') interruptionHandler(problem.code)
  throw problem
}

/** Marks a request that a page makes automatically. Such a request does not count as session activity. */
const backgroundHeaders = { 'Fengsui-Quiet': '1' }

export { client, backgroundHeaders, unwrap }
