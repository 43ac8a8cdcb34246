import { expect, test, vi } from 'vitest'
import { h } from 'vue'
import { renderToString } from 'vue/server-renderer'
import { layOutAttack, type Attack } from './spread'
import AttackGraph from './AttackGraph.vue'

vi.mock('vue-i18n', () => ({ useI18n: () => ({ t: (key: string) => key.replace(/.*\./, '') }) }))
vi.mock('../../words/format', () => ({ formatTime: (at: string) => at.slice(11, 16) }))

const [intruder, portal, files, database] = ['198.51.100.7', '10.0.0.80', '10.0.1.5', '10.0.2.9']
const step = (minute: number, stage: string, source: string, target: string, more = {}) =>
  ({ first: `2026-12-07T02:0${minute}:00Z`, stage, source, target, ...more }) as Attack['steps'][number]
const steps = [
  step(9, 'movement', files, database),
  step(0, 'reconnaissance', intruder, database),
  step(1, 'access', intruder, portal),
  step(5, 'movement', portal, files),
  step(2, 'control', portal, intruder, { attacker: intruder, victim: portal }),
  step(3, 'access', intruder, '10.0.0.81'),
]
const victims = [portal, files, database]

test('a spread over three hosts is drawn in its true order', async () => {
  const html = await renderToString(h(AttackGraph, { attack: { steps, victims } }))
  expect([...html.matchAll(/<text.*?>(.*?)</g)].map((m) => m[1])).toEqual([
    ...[intruder, 'start'],
    ...[portal, '1. 02:01 access'],
    ...[files, '2. 02:05 movement'],
    ...[database, '3. 02:09 movement'],
  ])
  expect([...html.matchAll(/<path d="M(\d+) .*? H(\d+) /g)].map((m) => `${m[1]}>${m[2]}`)).toEqual([
    '151>211',
    '361>421',
    '571>631',
  ])
})

test('a branch has its own row, and a way back makes no loop', () => {
  const more = [step(6, 'movement', portal, '10.0.1.6'), step(7, 'movement', files, portal)]
  const placed = layOutAttack({ steps: [...steps, ...more], victims: [...victims, '10.0.1.6'] })
  expect(placed.map((p) => `${p.step.address} ${p.column},${p.row}`)).toEqual([
    `${intruder} 0,0`,
    `${portal} 1,0`,
    `${files} 2,0`,
    `${database} 3,0`,
    '10.0.1.6 2,1',
  ])
})
