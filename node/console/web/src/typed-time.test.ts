import { expect, test } from 'vitest'
import { parseTimeMs } from './typed-time'

test.each([
  ['2027-01-02', '2027-01-01T16:00:00Z'],
  ['2027年1月2日', '2027-01-01T16:00:00Z'],
  ['2027/1/2 3：54', '2027-01-01T19:54:00Z'],
  ['2027-01-02T03:54:05.250', '2027-01-01T19:54:05.250Z'],
  ['2027-01-02T03:54:05Z', '2027-01-02T03:54:05Z'],
])('%s in the address of a page is %s', (text, want) => {
  expect(parseTimeMs(text)).toBe(Date.parse(want))
})
