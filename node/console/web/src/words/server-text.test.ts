import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { computed, ref } from 'vue'
import { translateServerText } from './server-text'

const { post, global } = vi.hoisted(() => ({ post: vi.fn(), global: { locale: { value: '' } } }))
vi.mock('.', () => ({ i18n: { global } }))
vi.mock('../api/client', () => ({ client: { POST: post }, backgroundHeaders: { 'Fengsui-Quiet': '1' } }))

const batches = () => post.mock.calls.map(([, call]) => call.body.messages as string[])

beforeEach(() => {
  vi.useFakeTimers()
  global.locale = ref('zh')
  post
    .mockReset()
    .mockImplementation(async (_, call) => ({ data: { messages: call.body.messages.map((m: string) => `译 ${m}`) } }))
})
afterEach(() => void vi.useRealTimers())

test('what a page shows is asked for once, in one quiet call, and then replaces the English', async () => {
  const shown = computed(() =>
    ['disk full', 'no quorum', 'disk full', '磁盘', undefined].map((text) => translateServerText(text)),
  )
  expect(shown.value).toEqual(['disk full', 'no quorum', 'disk full', '磁盘', ''])
  await vi.runAllTimersAsync()
  expect(shown.value).toEqual(['译 disk full', '译 no quorum', '译 disk full', '磁盘', ''])
  expect(batches()).toEqual([['disk full', 'no quorum']])
  expect(post.mock.calls[0]![1].headers).toHaveProperty('Fengsui-Quiet')
  global.locale.value = 'en'
  expect([shown.value[0], translateServerText('new in English')]).toEqual(['disk full', 'new in English'])
  await vi.runAllTimersAsync()
  expect(post).toHaveBeenCalledOnce()
})

test('batches keep to the limits of the route', async () => {
  for (let i = 0; i < 201; i++) translateServerText(`row ${i}`)
  await vi.runAllTimersAsync()
  for (let i = 0; i < 6; i++) translateServerText(`${i}`.padEnd(4000, 'x'))
  translateServerText('x'.repeat(5000))
  await vi.runAllTimersAsync()
  expect(batches().map((b) => b.length)).toEqual([200, 1, 5, 1])
})

test('after a failure the English stays, and is asked for again later', async () => {
  post.mockRejectedValueOnce(new Error('offline'))
  translateServerText('led by n1')
  await vi.advanceTimersByTimeAsync(1000)
  expect(translateServerText('led by n1')).toBe('led by n1')
  await vi.runAllTimersAsync()
  expect(post).toHaveBeenCalledOnce()
  translateServerText('led by n1')
  await vi.runAllTimersAsync()
  expect(translateServerText('led by n1')).toBe('译 led by n1')
})
