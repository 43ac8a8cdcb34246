import { expect, test, vi } from 'vitest'
import { rethrowWithRightLabels } from './people'
import { Problem } from '../../api/client'

vi.mock('../../toast', () => ({}))
vi.mock('../../words', () => ({}))
vi.mock('../../words/format', () => ({}))
vi.mock('../../words/node', () => ({
  translateValue: (_: string, right: string) => ({ raw: '查看原始报文', alerts: '查看告警' })[right],
}))

const inChinese = (en: string, detail: string) =>
  Promise.reject(new Problem('bad_request', en, '', 400, { detail }))
    .catch(rethrowWithRightLabels)
    .catch((e: Problem) => e.zh?.detail)

test('a refusal names rights as the form does, and leaves the name of a role alone', async () => {
  expect(
    await inChinese('the right raw needs one of these beside it: alerts', '授予权限 raw 时，须同时授予：alerts'),
  ).toBe('授予权限“查看原始报文”时，须同时授予：“查看告警”')
  expect(await inChinese('the role name "raw x": want letters', '角色名称 "raw x" 无效')).toBe('角色名称 "raw x" 无效')
})
