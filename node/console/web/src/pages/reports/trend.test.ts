import { expect, test } from 'vitest'
import { toSvgPath, scalePoints } from './trend'

test('a line over months is scaled from zero, and broken where a month has no cases', () => {
  expect(toSvgPath(scalePoints([40, 20, undefined, 10, 0]))).toBe('M10 0L30 50M70 75L90 100')
  expect(toSvgPath(scalePoints([0, undefined]))).toBe('M25 100')
})
