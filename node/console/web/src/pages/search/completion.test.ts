import { expect, test, vi } from 'vitest'
import { applySuggestion, suggestFields, suggestValues, type Slot } from './completion'
import { standardFieldNames } from '../../words/event-fields'

vi.hoisted(() => {
  vi.stubGlobal('localStorage', { getItem: () => null })
  vi.stubGlobal('window', { addEventListener() {}, setInterval() {} })
  vi.stubGlobal('document', { documentElement: {}, createElement: () => ({}) })
})
vi.mock('../../live', () => ({}))

const valuesByField: Record<string, string[]> = {
  'user.name': ['<sealed_AB>', '张***', 'a" or b', 'admin'],
  'event.outcome': ['success', 'failure'],
  'dns.question.name': ['a.example'],
  'process.executable': ['C:\\A B\\x.exe'],
  tags: ['["day","night"]'],
}

/** Accepts the first suggestion for a slot. */
function complete(typed: Partial<Slot>): string | undefined {
  const slot = { head: '', tail: '', prefix: '', operator: typed.field ? '=' : ':', ...typed }
  const [first] = slot.field
    ? suggestValues(slot, valuesByField[slot.field] ?? [])
    : suggestFields(slot, ['用户名', ...standardFieldNames()])
  return first && applySuggestion(slot, first).query
}

test.each<[Partial<Slot>, string | undefined]>([
  [{ prefix: 'process.comm' }, 'process.command_line:'],
  [{ head: 'a (!', prefix: '源地' }, 'a (!源地址:'],
  [{ prefix: '源ip' }, '源地址:'],
  [{ prefix: '查询域名' }, 'DNS查询域名:'],
  [{ head: 'dns ', previous_word: 'dns', prefix: '查询域名' }, 'dns 查询域名:'],
  [{ prefix: '用户名' }, '"用户名":'],
  [{ prefix: 'source.i', operator: '', tail: ':1 b' }, 'source.ip:1 b'],
  [{ field: 'user.name' }, '="a\\" or b" '],
  [{ head: '用户名：', field: 'user.name', prefix: 'AD' }, '用户名：=admin '],
  [{ field: 'user.name', prefix: 'ad', operator: '', tail: ' b' }, 'admin b'],
  [{ field: 'event.outcome', prefix: '失' }, '=failure '],
  [{ field: 'dns.question.name' }, '=a.example '],
  [{ field: 'tags', prefix: 'ni' }, '=night '],
  [{ field: 'process.executable', prefix: 'C:\\A B' }, '="C:\\\\A B\\\\x.exe" '],
  [{ prefix: 'mimikatz' }, undefined],
  [{ field: 'user.name', prefix: '张' }, undefined],
])('%o is completed to %s', (typed, want) => expect(complete(typed)).toBe(want))
