import { beforeEach, expect, test, vi } from 'vitest'
import { changeOrders, giveOrder, needsConfirmation } from './requests'
import { Problem } from '../../api/client'

const { post } = vi.hoisted(() => ({ post: vi.fn() }))
vi.mock('../../api/client', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  client: { POST: post },
  unwrap: (call: unknown) => call,
}))
beforeEach(() => {
  post.mockReset()
})

const selectors = [{ target: '10.0.0.7' }, { target: 'a1' }]
const awaitsApproval = new Problem('second_person', 'request 7 waits for approval', '', 409)

test('a lift that waits for approval does not hold the next one back', async () => {
  post.mockRejectedValue(awaitsApproval)
  await expect(changeOrders('lift', selectors)).rejects.toBe(awaitsApproval)
  expect(post).toHaveBeenCalledTimes(2)
})

test('an order that was lifted by its address is no failure when its ID follows', async () => {
  post.mockResolvedValueOnce({ orders: [{ id: 'a1' }] }).mockRejectedValueOnce(new Problem('not_found', ''))
  expect(await changeOrders('lift', selectors)).toEqual({ orders: [{ id: 'a1' }], notices: [] })
})

test.each([
  ['new', 1, [], true],
  ['extended', 2, [], false],
  ['already long enough', 1, ['order a1 already lasts that long'], false],
])('only a new order can be undone: one that is %s', async (_, changes, notices, hasUndo) => {
  post.mockResolvedValue({ orders: [{ id: 'a1', history: Array(changes) }], notices })
  const { undo } = await giveOrder({ action: 'block', target: '203.0.113.9', for_ns: 1e9, reason: 'scans' })
  expect(!!undo).toBe(hasUndo)
})

test('a conflict asks for confirmation, and a pending approval does not', () => {
  expect([new Problem('conflict', '', '', 409), awaitsApproval].map(needsConfirmation)).toEqual([true, false])
})
