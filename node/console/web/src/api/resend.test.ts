import { afterEach, expect, test, vi } from 'vitest'
import { fetchWithRetry } from './resend'

const problem = (status: number, code: string) =>
  new Response(JSON.stringify({ code }), { status, headers: { 'Content-Type': 'application/problem+json' } })

/** Posts to a fake node that gives these responses, then no_quorum forever. A null response is a network failure. */
async function post(path: string, ...answers: (Response | null)[]) {
  const sent: string[] = []
  vi.useFakeTimers()
  vi.stubGlobal('fetch', async (r: Request) => {
    sent.push(`${r.headers.get('Idempotency-Key')} ${await r.text()}`)
    const answer = answers.shift()
    if (answer === null) throw new TypeError('failed to fetch')
    return answer ?? problem(503, 'no_quorum')
  })
  let status = 0
  void fetchWithRetry(new Request(`https://localhost/api/v1${path}`, { method: 'POST', body: 'typed' })).then(
    (r) => (status = r.status),
  )
  while (!status) await vi.advanceTimersByTimeAsync(50)
  return { status, sent }
}

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('a click is sent again under one key until the site has a leader', async () => {
  const { status, sent } = await post('/users', null, problem(503, 'no_quorum'), new Response('{}'))
  expect(status).toBe(200)
  expect(sent).toEqual([expect.stringMatching(/^[\d-]+ typed$/), sent[0], sent[0]])
  expect((await post('/users', new Response('{}'))).sent[0]).not.toBe(sent[0])
})

test('it gives up in the end, and at once when the answer is no', async () => {
  expect((await post('/users')).status).toBe(503)
  expect((await post('/users', problem(409, 'conflict'))).sent).toHaveLength(1)
  expect((await post('/query', problem(503, 'unavailable'))).sent).toHaveLength(1)
  expect((await post('/login/code')).sent).toEqual(['null typed'])
})
