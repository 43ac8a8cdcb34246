import { expect, test } from 'vitest'
import { buildFlows } from './flows'

test('a small reader with an alert keeps a place, and no row is lost among the others', () => {
  const uses = [1, 20, 30, 40, 50].map((rows) => ({
    account: `a${rows}`,
    role: '',
    resource: 'x',
    reads: 1,
    changes: 0,
    rows,
    alerts: Number(rows === 1),
  }))
  const { readers, flows } = buildFlows(uses, 3)
  expect(readers.map((r) => r.use?.account ?? r.count)).toEqual(['a1', 'a50', 3])
  expect(flows.map((f) => f.rows)).toEqual([90, 50, 1])
})
