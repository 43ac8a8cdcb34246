import { expect, test, vi } from 'vitest'
import { effectScope, nextTick, reactive } from 'vue'
import { useLoad } from './load'
import { session } from './session'

vi.mock('./session', () => ({ session: reactive({ locked: true }) }))
vi.mock('./api/client', () => ({ backgroundHeaders: {} }))
vi.mock('./words/format', () => ({ describeError: String }))

test('unlocking the session repeats a load that has failed, and no other', async () => {
  const refused = vi.fn(async () => (session.locked ? Promise.reject(new Error('locked')) : 'rows'))
  const answered = vi.fn(async () => 'rows')
  const scope = effectScope()
  const [load] = scope.run(() => [useLoad(refused), useLoad(answered)])!
  await vi.waitUntil(() => load.error.value)

  session.locked = false
  await nextTick()
  await vi.waitUntil(() => load.data.value)
  expect(load.error.value).toBe('')
  expect(answered).toHaveBeenCalledTimes(1)
  scope.stop()
})
