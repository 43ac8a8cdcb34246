import { expect, test } from 'vitest'
import { inChinese } from './import-messages'

test.each([
  ['sheet 域名, row 7', '工作表“域名”第 7 行'],
  ['line 3: skipped: 192.0.2.1 is listed already', '第 3 行：已跳过，192.0.2.1 重复'],
  ['2027-01-04 is a Monday: the date or the weekday is wrong', '2027-01-04 是星期一：日期或星期有误'],
  ['"$& row 2" is not a person of the directory', '通讯录里没有 "$& row 2"'],
  ['row 2: something new', '第 2 行：something new'],
  ['something new', 'something new'],
])('%s', (text, want) => expect(inChinese(text)).toBe(want))
