/** A checklist in which any one tick determines the answer to a grading question. */
export interface Checklist {
  name: 'sector' | 'consequence'
  items: string[]
  fact: string
  answer: string
  /** More severe answers, which a tick does not change. */
  keeps: string[]
}

export const checklists: Checklist[] = [
  {
    name: 'sector',
    items: ['communications', 'energy', 'transport', 'water', 'finance', 'services', 'government'],
    fact: 'object',
    answer: 'cii',
    keeps: [],
  },
  {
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
export const answerOf = (c: Checklist, ticked: string[], before?: string) =>
  ticked.length && !c.keeps.includes(before ?? '') ? c.answer : before
