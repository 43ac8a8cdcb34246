import { expect, test, vi } from 'vitest'
import { reactive } from 'vue'
import { createDraft } from './draft'

function setUp() {
  const field = reactive({ name: 'cause', value: 'first', version: 1 })
  const send = vi.fn().mockResolvedValue([field])
  return { field, send, draft: createDraft(() => [field], send) }
}

test("a colleague's text neither replaces what is being typed nor counts as seen", async () => {
  const { field, send, draft } = setUp()
  draft.type('cause', 'mi')
  Object.assign(field, { value: 'theirs', version: 2 })
  draft.type('cause', 'mine')
  expect(draft.values.value).toEqual({ cause: 'mine' })
  await draft.save()
  expect(send).toHaveBeenCalledWith({ fields: { cause: 'mine' }, seen: { cause: 1 } })
  expect(draft.dirty.value).toBe(false)
})

test.each([
  [false, 2],
  [true, 1],
])('what is typed during a save goes with the next (merged: %s)', async (merged, seen) => {
  const { field, send, draft } = setUp()
  send.mockImplementationOnce(async () => {
    draft.type('cause', 'mine, and more')
    return [{ ...field, version: 2, merged }]
  })
  draft.type('cause', 'mine')
  await Promise.all([draft.save(), draft.save()])
  expect(send).toHaveBeenLastCalledWith({ fields: { cause: 'mine, and more' }, seen: { cause: seen } })
})

test('a save that fails loses nothing', async () => {
  const { send, draft } = setUp()
  send.mockRejectedValueOnce(new Error('no quorum'))
  draft.type('cause', 'mine')
  await expect(draft.save()).rejects.toThrow()
  await draft.save()
  expect(send).toHaveBeenNthCalledWith(2, { fields: { cause: 'mine' }, seen: { cause: 1 } })
})
