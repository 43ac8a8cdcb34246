import { expect, test } from 'vitest'
import { latestReadings } from './machine-room'

const reading = (minute: number, name: string, value: string) => ({
  '@timestamp': `2026-01-01T00:0${minute}:00Z`,
  'fengsui.sender': '10.0.0.9',
  'metric.name': name,
  'metric.value': value,
})

test('the newest reading of each sensor is shown, the abnormal ones first', () => {
  const shown = latestReadings([
    reading(5, 'room.humidity', '45'),
    reading(5, 'room.temperature', '31.5'),
    reading(0, 'room.temperature', '22'),
    reading(5, 'room.other', '1'),
  ])
  expect(shown.map((r) => [r.word, r.value, r.isNormal])).toEqual([
    ['temperature', 31.5, false],
    ['humidity', 45, true],
  ])
})
