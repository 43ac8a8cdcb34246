import { expect, test } from 'vitest'
import { chooseTicks } from './ticks'

test('bars of half an hour have their ticks at round hours in Beijing', () => {
  const start = Date.parse('2026-03-09T14:30:00+08:00')
  const bars = Array.from({ length: 48 }, (_, i) => ({ at: new Date(start + i * 1_800_000).toISOString() }))
  const hours = chooseTicks(bars, 4).map((i) => (14.5 + i / 2) % 24)
  expect(hours).toEqual([18, 0, 6, 12])
})

test('bars without a time have evenly spread ticks', () => {
  expect(chooseTicks(Array(30).fill({}), 3)).toEqual([5, 15, 25])
  expect(chooseTicks([], 4)).toEqual([])
})
