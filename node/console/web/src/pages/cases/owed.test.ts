import { expect, test } from 'vitest'
import type { CaseView } from './case-details'
import { findDisposalOffer, listOpenObligations, listWaivers } from './owed'

const view = {
  clocks: [{ id: 'closure.4', offer: { entry: { what: 'disposal finished' } } }],
  owed: [
    { id: 'closure.4', state: 'open', may_waive: true },
    { id: 'crime', state: 'open', may_waive: true },
    { id: 'possible.city', state: 'open' },
    { id: 'step.1', state: 'open', may_waive: true },
    { id: 'step.2', state: 'waived' },
  ],
} as unknown as CaseView

test('the closing dialog lists what is open, except what it records itself', () => {
  const ids = listOpenObligations(view, findDisposalOffer(view)).map((o) => o.id)
  expect(ids).toEqual(['crime', 'possible.city', 'step.1'])
  expect(listOpenObligations(view)).toHaveLength(4)
})

test('only a duty with a reason is waived', () => {
  const reasons = { crime: '已由上级报案', 'possible.city': '不需要', 'step.1': '' }
  expect(listWaivers(listOpenObligations(view), reasons)).toEqual([
    { what: 'waived', said: { duty: 'crime', reason: '已由上级报案' } },
  ])
})
