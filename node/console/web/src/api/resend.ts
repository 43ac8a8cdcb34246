/** The delay before each retry. The total is longer than a site takes to elect a leader. */
const retryDelaysMs = [250, 500, 1000, 2000, 4000]

/** No retry starts later than this, because the user is waiting. */
const retryWindowMs = 20_000

/** A login takes no idempotency key, since the user is not known yet. A resent login would count as two attempts. */
const loginPath = /\/api\/v1\/login(\/|$)/

/**
 * Reports whether a failure is temporary: the site is electing a leader, the node is limiting requests, or a proxy
 * cannot reach the node.
 */
async function isTransientFailure(response: Response): Promise<boolean> {
  if (response.status === 429) return response.headers.has('Retry-After')
  if (response.status !== 502 && response.status !== 503) return false
  // The node's own errors are problem+json, so any other body comes from a proxy.
  if (response.headers.get('Content-Type') !== 'application/problem+json') return true
  return (await response.clone().json()).code === 'no_quorum'
}

/**
 * Like fetch, but a write carries an Idempotency-Key and is retried with the same key after a temporary failure, so
 * that one click takes effect once.
 */
export async function fetchWithRetry(request: Request): Promise<Response> {
  if (request.method === 'GET' || loginPath.test(request.url)) return fetch(request)
  request.headers.set('Idempotency-Key', crypto.getRandomValues(new Uint32Array(4)).join('-'))
  const end = Date.now() + retryWindowMs
  for (const delay of retryDelaysMs) {
    const isTooLate = () => Date.now() + delay > end
    try {
      const response = await fetch(request.clone())
      if (isTooLate() || !(await isTransientFailure(response))) return response
    } catch (e) {
      if (isTooLate() || request.signal.aborted) throw e
    }
    await new Promise((resolve) => setTimeout(resolve, delay))
  }
  return fetch(request)
}
