import { expect, test } from 'vitest'
import { answerOf, checklists, checklistsFor } from './checklist'
import words from '../../words/pages/cases'

const [sectors, consequences] = [checklists[0]!, checklists[1]!]

test('seven sectors and ten consequences lead to the marks', () => {
  expect(checklists.map((c) => c.items.length)).toEqual([7, 10])
  for (const c of checklists) expect(c.items).toEqual(Object.keys(words.cases.checklist[c.name]))
  expect([answerOf(sectors, ['energy'], 'other'), answerOf(sectors, [], 'other')]).toEqual(['cii', 'other'])
  expect([answerOf(consequences, ['market']), answerOf(consequences, ['market'], 'state secret')]).toEqual([
    'important sensitive information',
    'state secret',
  ])
})

test('a plan without the answer gets no checklist for it', () => {
  expect(checklistsFor([{ name: { en: 'object' }, values: [{ en: 'cii' }] }, { name: { en: 'data.kind' } }])).toEqual([
    sectors,
  ])
})
