import { expect, test, vi } from 'vitest'
import { applySuggestion, findSlot, suggestFields, suggestValues } from './completion'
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

/** Accepts the first suggestion at the caret, which is written as ^ or else stands at the end. */
function complete(typed: string): string | undefined {
  const query = typed.replace('^', '')
  const slot = findSlot(query, typed.includes('^') ? typed.indexOf('^') : typed.length)
  if (!slot) return undefined
  const [first] = slot.field
    ? suggestValues(slot, valuesByField[slot.field] ?? [])
    : suggestFields(slot, ['用户名', ...standardFieldNames()])
  return first && applySuggestion(query, slot, first).query
}

test.each([
  ['process.comm', 'process.command_line:'],
  ['a (!源地', 'a (!源地址:'],
  ['源ip', '源地址:'],
  ['查询域名', 'DNS查询域名:'],
  ['dns 查询域名', 'dns 查询域名:'],
  ['用户名', '"用户名":'],
  ['source.i^x:1 b', 'source.ip:1 b'],
  ['* | stats by (a, source.po', '* | stats by (a, source.port'],
  ['* | filter source.po', '* | filter source.port:'],
  ['user.name:', 'user.name:="a\\" or b" '],
  ['用户名：AD', '用户名：=admin '],
  ['user.name!=ad^x b', 'user.name!=admin b'],
  ['结果:失', '结果:=failure '],
  ['x DNS 查询域名:', 'x DNS 查询域名:=a.example '],
  ['tags:ni', 'tags:=night '],
  ['进程:"C:\\\\A B', '进程:="C:\\\\A B\\\\x.exe" '],
])('%s is completed to %s', (typed, want) => expect(complete(typed)).toBe(want))

test.each([
  'mimikatz',
  '"source.i',
  '“a source.i',
  'user.name:~a',
  'user.name:a*',
  'user.name:"admin"',
  'user.name:张',
])('nothing is suggested for %s', (typed) => expect(complete(typed)).toBeUndefined())
