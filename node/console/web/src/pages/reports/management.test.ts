import { expect, test } from 'vitest'
import { changeOf, formatPercent, sortWorstFirst, remediationRate, meanClaimWaitMs } from './management'

test('a mean or a share of nothing is none', () => {
  expect([meanClaimWaitMs({}), remediationRate({}), changeOf(3, 0).share]).toEqual([undefined, undefined, undefined])
  expect([
    meanClaimWaitMs({ taken: 2, take_seconds: 180 }),
    remediationRate({ fixed: 1, findings: 3 }),
    remediationRate({ findings: 3 }),
  ]).toEqual([90_000, 0.25, 0])
})

test('100% is all', () => {
  expect([0.9999, 1, 0.29, 0].map(formatPercent)).toEqual(['99.9%', '100%', '29%', '0%'])
})

test('a change has a way and a share', () => {
  expect([changeOf(15, 10), changeOf(0, 4), changeOf(2, 2).way]).toEqual([
    { way: 'more', share: 0.5 },
    { way: 'less', share: 1 },
    'same',
  ])
})

test('the worst come first, and rows without the figure last', () => {
  const rows = [{ n: 2 }, {}, { n: 0 }, { n: 9 }]
  expect(sortWorstFirst(rows, (r) => r.n).map((r) => r.n)).toEqual([9, 2, 0, undefined])
  expect(sortWorstFirst(rows, (r) => r.n, true).map((r) => r.n)).toEqual([0, 2, 9, undefined])
})
