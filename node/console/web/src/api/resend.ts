/** How long to wait before each further attempt: together longer than a site takes to elect a leader. */
const retryDelaysMs = [250, 500, 1000, 2000, 4000]

/** No attempt begins later than this: somebody is waiting. */
const retryWindowMs = 20_000

/** A login takes no key, since nobody is known yet; sent twice it would count as two tries. */
const loginPath = /\/api\/v1\/login(\/|$)/

/** Whether an answer means "not now": the site is between two leaders, the door is crowded, or a proxy has lost the node. */
async function isTransientFailure(response: Response): Promise<boolean> {
  if (response.status === 429) return response.headers.has('Retry-After')
  if (response.status !== 502 && response.status !== 503) return false
  if (response.headers.get('Content-Type') !== 'application/problem+json') return true
  return (await response.clone().json()).code === 'no_quorum'
}

/** fetch, but a write carries an Idempotency-Key and is sent again under it until the node has answered: one click has one effect. */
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
