/**
 * A checklist that helps to grade an incident. The response plan grades an incident by "facts", each of which has a
 * fixed set of answers. Ticking any item of the checklist sets one fact to one answer.
 */
export interface Checklist {
  name: 'sector' | 'consequence'
  items: string[]
  /** The name of the fact in the plan. */
  fact: string
  /** The answer that a tick gives to that fact. */
  answer: string
  /** More severe answers, which a tick does not change. */
  keeps: string[]
}

export const checklists: Checklist[] = [
  {
    // A system in any of these sectors is critical information infrastructure ("cii").
    name: 'sector',
    items: ['communications', 'energy', 'transport', 'water', 'finance', 'services', 'government'],
    fact: 'object',
    answer: 'cii',
    keeps: [],
  },
  {
    // Data is important and sensitive if its leak, loss or change could cause harm in any of these areas.
    name: 'consequence',
    items: [
      'defence',
      'property',
      'crime',
      'inquiries',
      'oversight',
      'infrastructure',
      'market',
      'secrets',
      'privacy',
      'other',
    ],
    fact: 'data.kind',
    answer: 'important sensitive information',
    keeps: ['state secret'],
  },
]

/** Returns the checklists whose answer exists in the plan. */
export const checklistsFor = (facts: { name: { en: string }; values?: { en: string }[] }[]) =>
  checklists.filter((c) => facts.some((f) => f.name.en === c.fact && f.values?.some((v) => v.en === c.answer)))

/** Returns the answer that follows from the ticks. `before` is the answer from before the first tick. */
export function answerOf(checklist: Checklist, ticked: string[], before?: string) {
  const isAlreadyMoreSevere = checklist.keeps.includes(before ?? '')
  return ticked.length && !isAlreadyMoreSevere ? checklist.answer : before
}
