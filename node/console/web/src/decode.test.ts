import { expect, test } from 'vitest'
import { decodeText } from './decode'

const text = 'name: 应急预案\nversion: 2\n'
const hex = (digits: string) => Buffer.from(digits, 'hex')
const utf8 = (s: string) => Buffer.from(s)
const utf16 = (s: string) => Buffer.from(s, 'utf16le')
const gbk = Buffer.concat([utf8('name: '), hex('d3a6bcb1d4a4b0b8'), utf8('\r\nversion: 2\r\n')])

test.each([
  ['UTF-8', utf8(text)],
  ['UTF-8 with a mark and CRLF', utf8('\ufeff' + text.replaceAll('\n', '\r\n'))],
  ['CR', utf8(text.replaceAll('\n', '\r'))],
  ['UTF-16LE', utf16('\ufeff' + text)],
  ['UTF-16BE', utf16('\ufeff' + text).swap16()],
  ['UTF-16LE without a mark', utf16(text)],
  ['UTF-16BE without a mark', utf16(text).swap16()],
  ['GBK', gbk],
  ['GB 18030 with a mark', Buffer.concat([hex('84319533'), gbk])],
])('%s gives the same text', (_, bytes) => expect(decodeText(bytes)).toBe(text))

test('GBK that is valid UTF-8 too is Chinese, and accented letters are not', () => {
  expect(decodeText(hex('d6a3ceb0'))).toBe('郑伟')
  expect(decodeText(utf8('café, 5 °C'))).toBe('café, 5 °C')
})

test('an empty file is an empty text', () => expect(decodeText(utf8(''))).toBe(''))

test.each([
  ['a workbook', hex('504b030414000000080000002100')],
  ['an older Office file', hex('d0cf11e0a1b11ae10000000000000000')],
  ['gzip', hex('1f8b0800000000000003cb48cdc9c907')],
  ['a PDF', utf8('%PDF-1.7\n')],
  ['UTF-8 with a stray byte', Buffer.concat([utf8('应急预案'), hex('b0'), utf8('a')])],
  ['UTF-16 that is cut', utf16('\ufeff' + text).subarray(0, -1)],
])('%s is refused', (_, bytes) => expect(decodeText(bytes)).toBeUndefined())
