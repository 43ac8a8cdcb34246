import { expect, test, vi } from 'vitest'
import { countAgents, countSitesWith, listChildBoxes } from './monitored'
import type { TreeSite } from '../../tree'

await vi.hoisted(async () => {
  await import('vue-i18n') // Vue must load before the stubs, or it takes them for a browser
  vi.stubGlobal('localStorage', { getItem: () => null })
  vi.stubGlobal('document', { documentElement: {} })
  vi.stubGlobal('window', { addEventListener: () => undefined })
})
vi.mock('../../api/client', () => ({}))
vi.mock('../../live', () => ({}))
vi.mock('../../session', () => ({}))
vi.mock('../../clock', () => ({ serverTime: () => Date.parse('2026-12-28T14:32:00+08:00') }))

const newSite = (site: string, link: string, captures: number, children: TreeSite[] = []) =>
  ({ site, link, children, health: { captures, inputs: 0 } }) as TreeSite
const city = newSite('440100', 'online', 0, [
  newSite('440103', 'online', 1),
  newSite('440106', 'online', 0),
  newSite('440111', 'offline', 1),
])

test('agents count without a log input, and hosts without an agent do not', () => {
  expect(countAgents({ hosts: 1, silent: 0 })).toEqual({ working: 1, all: 1 })
  expect(countAgents({ hosts: 9, silent: 1, agentless: 5 })).toEqual({ working: 3, all: 4 })
})

test('a city without sensors counts the coverage of its counties', () => {
  expect(countSitesWith(city, 'captures')).toEqual({ working: 1, all: 3 })
  expect(countSitesWith(city, 'inputs')).toEqual({ working: 0, all: 3 })
})

test('the wall draws an offline county before it sums up the rest', () => {
  expect(listChildBoxes(city, 3, [])).toHaveLength(3)
  expect(listChildBoxes(city, 2, [])).toEqual([
    { label: '440111', isUp: false, hosts: 0 },
    { label: '另 2 个', isUp: true, hosts: 0 },
  ])
})

test('the wall draws a county with compromised hosts first', () => {
  const [first] = listChildBoxes(city, 2, [{ key: '440106', compromised: 23 }])
  expect(first).toEqual({ label: '440106', isUp: true, hosts: 23 })
})
