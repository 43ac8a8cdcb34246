import { expect, test, vi } from 'vitest'
import type { Group } from './group'
import { toSpreadsheetRows } from './spreadsheet'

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
    const [headings, row] = toSpreadsheetRows([group])
    const columns = headings!.filter((_, i) => row![i] === 'pc7')
    expect(columns).toEqual(['受影响资产', '日志主机'])
  },
)
