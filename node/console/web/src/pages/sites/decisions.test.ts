import { expect, test, vi } from 'vitest'
import type { Schemas } from '../../api/client'
import { describeReason, describeRevocationWait } from './decisions'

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
vi.mock('../../words/server-text', () => ({ translateServerText: () => '译文' }))

test("the node's reason is translated, and a user's is not", () => {
  expect(describeReason({ state: 'approved', reason: 'approved with the invite' })).toBe('译文')
  expect(describeReason({ state: 'revoked', reason: 'no answer' })).toBe('no answer')
})

test('a revocation that waits names the parent, and the command if that parent cannot confirm', () => {
  const waitingFor = (cause: string) =>
    describeRevocationWait({ site: '440106', waiting_for: { site: '440100', cause } } as Schemas['Site'])
  for (const cause of ['unconfirmed', 'offline']) expect(waitingFor(cause)).toContain('440100')
  for (const cause of ['one_way', 'old_release'])
    expect(waitingFor(cause)).toMatch(/440100.*fengsui site revoke 440106/)
  expect(describeRevocationWait({ site: '440106', state: 'revoked' } as Schemas['Site'])).toBe('')
})
