import { expect, test, vi } from 'vitest'
import type { Group } from './group'
import { toSpreadsheetRows } from './spreadsheet'
import { toHostRows, type ExportedHost } from '../compromised/spreadsheet'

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

test.each([{ host: 'pc7' }, { entity: 'host:pc7' }, { entity: 'user:li, host:pc7' }])(
  'the export names the host of %o',
  (fields) => {
    const group = { last: '2026-12-28T01:00:00Z', level: 2, origin: '440106', state: 'open', ...fields } as Group
    const [headings, row] = toSpreadsheetRows([group], [])
    const columns = headings!.filter((_, i) => row![i] === 'pc7')
    expect(columns).toEqual(['受影响资产', '日志主机'])
  },
)

const at = '2026-12-28T01:00:00Z'
const traces = { zh: '文档 补贴通知.docm', en: 'document 补贴通知.docm' }
const pc = {
  site: '440106',
  address: '10.66.1.7',
  name: 'pc7',
  host_name: 'pc7',
  certainty: 'compromised',
  state: 'open',
  threats: [],
  evidence: { zh: '宏', en: 'macro' },
  first: at,
  last: at,
  first_logged: '2023-04-20T00:00:00Z',
  traces,
} as unknown as ExportedHost

test.each([
  ['its victim', { victim: '10.66.1.7' }, [pc], true],
  ['its attacker', { victim: '10.66.1.8', attacker: '10.66.1.7' }, [pc], true],
  ['the host of its log', { host: 'PC7.corp.example' }, [pc], true],
  ['a host of another site', { victim: '10.66.1.7', origin: '440111' }, [pc], false],
  ['one of two hosts of a name', { host: 'pc7' }, [pc, { ...pc, address: '10.66.2.7' }], false],
  ['a host that was cleaned before', { host: 'pc7' }, [{ ...pc, closed: '2026-12-01T00:00:00Z' }], false],
])('whether an alert gets the facts of %s', (_, fields, hosts, hasFacts) => {
  const group = { first: at, last: at, level: 2, origin: '440106', state: 'open', ...fields } as Group
  const [, row] = toSpreadsheetRows([group], hosts)
  expect(row!.slice(-3).filter(Boolean)).toEqual(hasFacts ? ['pc7', '已失陷', traces.zh] : [])
})

test('the export of hosts has their facts, and the time of an old log', () => {
  const [headings, row] = toHostRows([pc])
  expect(row![headings!.indexOf('入侵痕迹')]).toBe(traces.zh)
  expect(row![headings!.indexOf('首次发现')]).toMatch(/^2023-04-20T08:00/)
})
