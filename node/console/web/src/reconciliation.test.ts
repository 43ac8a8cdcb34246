import { expect, test } from 'vitest'
import { countsFromOrigin, byClass } from './reconciliation'

const stream = (name: string, produced: number, shed = 0) => ({
  origin: '440106',
  epoch: 1,
  class: name,
  produced,
  shed,
  delivered: 0,
  pending: 0,
  signed: 0,
  strands: 1,
})

test('what a site has told of and is not here yet is pending', () => {
  expect(
    byClass(
      countsFromOrigin({ audit: 2, alert: 100, alarm: 3 }, [
        stream('alert', 40, 5),
        stream('alert', 20),
        stream('alarm', 4),
      ]),
    ),
  ).toEqual([
    { class: 'alarm', produced: 4, delivered: 4, shed: 0, pending: 0 },
    { class: 'alert', produced: 100, delivered: 55, shed: 5, pending: 40 },
    { class: 'audit', produced: 2, delivered: 0, shed: 0, pending: 2 },
  ])
})
