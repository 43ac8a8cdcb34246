import { expect, test, vi } from 'vitest'
import { describeLimits } from './limits'
import type { Land } from '../../land'
import { kindOfChildren, tree, type TreeSite } from '../../tree'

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

const healthy = { reported: true, state: 'ok', captures: 1, inputs: 1 }
const newSite = (site: string, name: string, fields = {}) =>
  ({
    site,
    name,
    link: 'online',
    since: '2026-12-28T13:51:00+08:00',
    health: healthy,
    children: [],
    ...fields,
  }) as unknown as TreeSite

test.each([
  ['traffic and logs', {}, []],
  ['no logs', { health: { ...healthy, inputs: 0 } }, ['未接入日志，只能从流量判断。']],
  ['no traffic', { health: { ...healthy, captures: 0 } }, ['未接入流量，只能从日志判断。']],
  ['blind', { health: { ...healthy, state: 'blind' } }, ['天河区存在监测盲区。']],
  ['an older release, which reports no sources', { health: { ...healthy, reported: false, inputs: 0 } }, []],
  ['offline', { link: 'offline' }, ['天河区失联，其数据截至 13:51。']],
])('a county with %s', (_, fields, want) => {
  const county = newSite('440106', '天河区', fields)
  tree.root = newSite('440100', '广州市', { link: 'self', children: [county] })
  expect(describeLimits(county, false)).toEqual(want)
})

test('a province names what is offline or blind, and counts what is not connected', () => {
  const blind = { health: { ...healthy, state: 'blind' } }
  const children = [
    newSite('440100', '广州市', { children: [newSite('440106', '天河区', blind)] }),
    newSite('440200', '韶关市', { link: 'never' }),
    newSite('445300', '云浮市', {
      link: 'offline',
      children: [newSite('445302', '云城区', { ...blind, link: 'unknown' })],
    }),
  ]
  const province = newSite('440000', '广东省', { link: 'self', children })
  tree.root = province
  const land = { places: ['440100', '440200', '440300', '445300'].map((code) => ({ code })) } as Land

  expect(describeLimits(province, true, land)).toEqual([
    '云浮市失联，其数据截至 13:51。',
    '天河区存在监测盲区。',
    '2 个地区尚未接入，未计入统计。',
  ])
  expect(describeLimits(province, false, land)).toEqual([])
})

test('the area of a county that reports directly to the province is connected', () => {
  tree.root = newSite('440000', '广东省', { link: 'self', children: [newSite('440106', '天河区')] })
  const land = { places: [{ code: '440100' }, { code: '440300' }] } as Land
  expect(describeLimits(tree.root, true, land)).toEqual(['1 个地区尚未接入，未计入统计。'])
})

test.each([
  [['440100', '440300'], 'cities'],
  [['440106'], 'counties'],
  [['440106', '440300'], 'sites'],
  [['44010601'], 'sites'],
])('the children %j are counted as %s', (codes, want) => {
  const children = codes.map((code) => newSite(code, ''))
  expect(kindOfChildren(newSite('440000', '广东省', { children }))).toBe(want)
})
