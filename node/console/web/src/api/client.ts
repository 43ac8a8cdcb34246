import createClient from 'openapi-fetch'
import { fetchWithRetry } from './resend'
import type { components, paths } from './schema'

export type Schemas = components['schemas']
export type Alert = Schemas['Alert']
export type Me = Schemas['Me']

/** What the node says when it does not do something (RFC 9457), with a code that never changes. */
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

client.use({
  onRequest({ request }) {
    if (!request.headers.has('Accept-Language')) request.headers.set('Accept-Language', language())
  },
})

/** Called when a session has ended or waits for a factor, wherever that shows first. */
let interruptionHandler: (code: string) => void = () => undefined
export function onInterruption(f: (code: string) => void) {
  interruptionHandler = f
}

type CallResult<T> = { data?: T; error?: unknown; response: Response }

/** Takes what a call answered, or throws its Problem. */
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
  const problem = new Problem(e.code ?? 'unreadable', e.detail ?? answer.response.statusText, e.hint, answer.response.status, zh)
  if (problem.code === 'login' || problem.code === 'locked') interruptionHandler(problem.code)
  throw problem
}

/** Calls that a page makes by itself say so: they do not keep the session awake. */
const backgroundHeaders = { 'Fengsui-Quiet': '1' }

export { client, backgroundHeaders, unwrap }
