import { expect, test, vi } from 'vitest'
import { effectScope, nextTick, shallowRef } from 'vue'
import { usePreview } from './preview'

/** Starts a preview whose requests the test answers. */
function start() {
  const options = shallowRef<{ file: string } | undefined>({ file: 'a' })
  const calls: { request: object; resolve: (answer: string) => void; reject: (e: Error) => void }[] = []
  const scope = effectScope()
  const preview = scope.run(() =>
    usePreview(
      () => options.value,
      (request) => new Promise<string>((resolve, reject) => calls.push({ request, resolve, reject })),
    ),
  )!
  const call = (i: number) => vi.waitUntil(() => calls[i], { interval: 1 })
  const idle = () => vi.waitUntil(() => !preview.busy, { interval: 1 })
  const answer = async (i: number, text: string) => {
    ;(await call(i)).resolve(text)
    await idle()
  }
  return { options, calls, scope, preview, call, idle, answer }
}

test('nothing may be stored until the preview has answered', async () => {
  const { preview, answer } = start()
  expect([preview.busy, preview.checked]).toEqual([true, undefined])
  await answer(0, 'one')
  expect([preview.answer, preview.checked]).toEqual(['one', { file: 'a' }])
})

test('a changed mapping or option withdraws the permission at once, and is previewed', async () => {
  const { preview, options, answer } = start()
  await answer(0, 'one')
  preview.columns = { 机器: 'name' }
  expect([preview.answer, preview.checked]).toEqual(['one', undefined])
  await answer(1, 'two')
  expect(preview.checked).toEqual({ file: 'a', columns: { 机器: 'name' } })
  options.value = { file: 'b' }
  expect(preview.checked).toBeUndefined()
})

test('an answer that was overtaken is dropped, and only the newest change is asked for', async () => {
  const { preview, calls, call, answer } = start()
  for (const field of ['name', 'ip']) {
    preview.columns = { 机器: field }
    await nextTick()
  }
  expect(calls).toHaveLength(1)
  calls[0]!.resolve('stale')
  expect((await call(1)).request).toEqual({ file: 'a', columns: { 机器: 'ip' } })
  expect([preview.answer, preview.checked]).toEqual([undefined, undefined])
  await answer(1, 'fresh')
  expect([preview.answer, calls.length]).toEqual(['fresh', 2])
})

test('a failed preview keeps the columns in view, permits nothing, and can be repeated', async () => {
  const { preview, call, idle, answer } = start()
  await answer(0, 'one')
  preview.columns = { 机器: 'ip' }
  const refusal = new Error('two columns for ip')
  ;(await call(1)).reject(refusal)
  await idle()
  expect([preview.answer, preview.checked, preview.error]).toEqual(['one', undefined, refusal])
  preview.retry()
  await answer(2, 'two')
  expect([preview.answer, preview.error]).toEqual(['two', undefined])
})

test('the next file does not inherit a mapping or an answer', async () => {
  const { preview, options, call, answer } = start()
  await answer(0, 'one')
  preview.columns = { 机器: 'ip' }
  await answer(1, 'two')
  options.value = undefined
  await nextTick()
  expect([preview.answer, preview.checked, preview.busy]).toEqual([undefined, undefined, false])
  options.value = { file: 'b' }
  expect((await call(2)).request).toEqual({ file: 'b' })
})
