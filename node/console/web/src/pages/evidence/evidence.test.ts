import { expect, test, vi } from 'vitest'
import { decoders, textToBinary, binaryToText, type Encoding } from './decoding'
import { findRequestBeforeAlert } from './events'
import { reasonFor, shiftHours, recordReason, withdrawReason } from './reason'
import { hexDump, escapeRuns, escapeText } from './text'
import type { Me } from '../../api/client'
import { now } from '../../clock'
import { session } from '../../session'

vi.hoisted(() => {
  const stored = new Map<string, string>()
  vi.stubGlobal('localStorage', {
    getItem: (k: string) => stored.get(k) ?? null,
    setItem: stored.set.bind(stored),
    removeItem: stored.delete.bind(stored),
  })
  vi.stubGlobal('window', { addEventListener() {}, setInterval() {} })
})
vi.mock('../../words', () => ({ i18n: { global: {} } }))
vi.mock('../../tree', () => ({}))
vi.mock('../search/search', () => ({}))

function decoded(text: string, ...steps: Encoding[]) {
  const bytes = steps.reduce<string | undefined>((b, step) => b && decoders[step](b), textToBinary(text))
  return bytes && binaryToText(bytes)
}

test.each<[string, Encoding[], string | undefined]>([
  ['1%27+or+%E4%B8%AD%zz%u6587', ['url'], "1' or 中%zz文"],
  ['.%%32%65/', ['url', 'url'], '../'],
  ['%B9%DC%C0%ED', ['url'], '\\xb9\\xdc\\xc0\\xed'],
  ['%B9%DC%C0%ED', ['url', 'gbk'], '管理'],
  ['\\xb9\\xdc', ['gbk'], '管'],
  ['aWQgPj4+IHg%3D', ['url', 'base64'], 'id >>> x'],
  ['YVdR\r\nPQ', ['base64', 'base64'], 'id'],
  ['aQBkAA==', ['base64'], 'id'],
  ['not: base64', ['base64'], undefined],
  ['0x726f6f74', ['hex'], 'root'],
  ['72 6f\n6f 74', ['hex'], 'root'],
  ['abc', ['hex'], undefined],
  ['\\u0065\\uu0076al\\ud83d\\ude00\\u{4e2d}\\x28\\051\\u{ffffff}', ['unicode'], 'eval😀中()\\u{ffffff}'],
  ['&lt;a&#x3e;&#20013&colon;&amp;lt;&constructor;&#99999999;', ['html'], '<a>中:&lt;&constructor;&#99999999;'],
])('%s decodes by %s', (text, steps, want) => expect(decoded(text, ...steps)).toBe(want))

test('what cannot be seen, or reorders text, becomes an escape', () => {
  expect(escapeText('a\u202egpj.exe\0\x1b[2J\u200b\u2066\u{e0041}\r\n\tb\rc')).toBe(
    'a\\u202egpj.exe\\x00\\x1b[2J\\u200b\\u2066\\u{e0041}\n\tb\\x0dc',
  )
  expect(escapeRuns([{ text: 'a\r', match: true }, { text: '\nb' }]).map((r) => r.text)).toEqual(['a', '\nb'])
})

test('a dump keeps its mark across lines', () => {
  const { offsets, digits, letters } = hexDump(
    { offset: 16, spans: [{ text: '00' }, { text: '6964', match: true }] },
    2,
  )
  expect([offsets, digits[1], letters.map((r) => r.text)]).toEqual([
    '0010\n0012',
    { text: '69\n64 ', match: true },
    ['·', 'i\nd'],
  ])
})

test("an alert's request is the last that began before it", () => {
  const at = (n: number) => `2026-03-01T08:00:00.000${n}Z`
  const server = {
    'destination.ip': '10.0.0.1',
    'destination.port': '80',
    'http.request.method': 'GET',
    'http.response.status_code': '200',
  }
  const events = [5, 3, 1].map((n) => ({
    ...server,
    '@timestamp': at(n),
    'url.original': `/${n}?tel=<sealed_phone_x>`,
  }))
  const client = { src_ip: '198.51.100.7', src_port: 40000 }
  expect(findRequestBeforeAlert(events, { ...client, time: at(4) })?.url).toBe('/3?tel=••••••')
  expect(findRequestBeforeAlert(events, { src_ip: '10.0.0.1', src_port: 80, time: at(3) })?.url).toMatch('/1')
  expect(findRequestBeforeAlert(events, { ...client, time: at(0) })).toBeUndefined()
  expect(findRequestBeforeAlert(events, { ...client, time: at(4), http_status: 404 })).toBeUndefined()
})

test('a reason covers its group or the shift, for a time, and for one login', () => {
  const logIn = (number: number) =>
    Object.assign(session, { known: true, me: { site: '440106', number, until: '2999-01-01T00:00:00Z' } as Me })
  logIn(1)
  recordReason('one', 'a', false)
  expect([reasonFor('a')?.why, reasonFor('b')]).toEqual(['one', undefined])
  recordReason('night', 'b', true)
  expect([reasonFor('a')?.why, reasonFor('c')?.why]).toEqual(['one', 'night'])
  withdrawReason(reasonFor('c')!)
  expect(reasonFor('c')).toBeUndefined()

  const before = now.value
  now.value = Date.now() + shiftHours * 3_600_000 + 1000
  expect(reasonFor('a')).toBeUndefined()
  now.value = before
  logIn(2)
  expect(reasonFor('a')).toBeUndefined()

  recordReason('night', 'b', true)
  session.me = null
  expect([reasonFor('b'), localStorage.getItem('fengsui.reasons')]).toEqual([undefined, null])
})
