import { expect, test, vi } from 'vitest'
import { errorDetailOf } from './format'
import { Problem } from '../api/client'

vi.mock('../clock', () => ({}))
vi.mock('.', () => ({ i18n: { global: { locale: { value: 'zh' } } } }))

test.each([
  ['bad_request', 'address："10.1.1.300" 不是地址', '"10.1.1.300" 不是地址'],
  ['bad_request', 'networks：第 2 项："x" 不是地址', '第 2 项："x" 不是地址'],
  ['bad_request', 'for_ns："3 年半" 不是时长', '"3 年半" 不是时长'],
  ['bad_request', 'mail：没有收件人', 'mail：没有收件人'],
  ['refused', 'mail："550" 被拒绝', 'mail："550" 被拒绝'],
])('the %s message %s is shown as %s', (code, detail, want) => {
  expect(errorDetailOf(new Problem(code, '', '', 400, { detail }))).toBe(want)
})
