import { expect, test } from 'vitest'
import { buildBranches, measureDepth, type Branch } from './branches'

const countMembers = (b: Branch): number => b.children.reduce((sum, child) => sum + countMembers(child), 1 + b.hidden)

test('the root need not be the earliest member', () => {
  const root = buildBranches([{ link: { from: 1 } }, {}, { link: { from: 0 } }])
  expect(root).toMatchObject({ index: 1, children: [{ index: 0, children: [{ index: 2 }] }] })
})

test.each([
  { shape: 'star', findParent: () => 0, depth: 1 },
  { shape: 'chain', findParent: (index: number) => index - 1, depth: 4 },
])('each member of a large $shape is drawn or counted', ({ findParent, depth }) => {
  const root = buildBranches(Array.from({ length: 20_000 }, (_, i) => (i ? { link: { from: findParent(i) } } : {})))
  expect(countMembers(root)).toBe(20_000)
  expect(measureDepth(root)).toBe(depth)
})
