import { expect, test } from 'vitest'
import { layOutPaths } from './layout'

test('a shared machine stands once, and no two in one place', () => {
  const placed = layOutPaths([['a'], ['a', 'b', 'c'], ['a', 'd'], ['e']], String)
  expect(placed.map((p) => `${p.from?.step ?? ''}>${p.step} ${p.row},${p.column}`)).toEqual([
    '>a 0,0',
    'a>b 0,1',
    'b>c 0,2',
    'a>d 1,1',
    '>e 2,0',
  ])
})
