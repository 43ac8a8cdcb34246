import { expect, test } from 'vitest'
import { deadlineStatus } from './deadline'

const minute = 60_000
const at = (minutes: number) => new Date(minutes * minute).toJSON()
const call = { start: at(0), due: at(30) }

test.each([
  ['a third is left', call, 20, 'running', 10, false],
  ['less than a third is left', call, 21, 'running', 9, true],
  ['it counts on when it is over', call, 32, 'over', 2, true],
  ['the last moment is in time', { ...call, done: at(30) }, 99, 'met', 30, false],
  ['late stays late by as much', { ...call, done: at(34) }, 99, 'late', 4, true],
  ['a pause does not run out', { ...call, paused: true }, 99, 'paused', 0, false],
  ['without a number it only turns red', { start: at(0), alarm: at(10) }, 11, 'counting', 11, true],
  ['without a number nobody was late', { start: at(0), alarm: at(10), done: at(50) }, 99, 'met', 50, false],
])('%s', (_, moments, now, state, minutes, red) => {
  expect(deadlineStatus(moments, now * minute)).toMatchObject({ state, ms: minutes * minute, red })
})
