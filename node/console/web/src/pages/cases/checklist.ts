/** A list of which one tick gives an answer to a grading question. */
export interface Checklist {
  name: 'sector' | 'consequence'
  items: string[]
  fact: string
  answer: string
  /** Graver answers, which a tick leaves alone. */
  keeps: string[]
}

export const checklists: Checklist[] = [
  { name: 'sector', items: ['communications', 'energy', 'transport', 'water', 'finance', 'services', 'government'], fact: 'object', answer: 'cii', keeps: [] },
  {
    name: 'consequence',
    items: ['defence', 'property', 'crime', 'inquiries', 'oversight', 'infrastructure', 'market', 'secrets', 'privacy', 'other'],
    fact: 'data.kind',
    answer: 'important sensitive information',
    keeps: ['state secret'],
  },
]

/** Those whose answer the plan has. */
export const checklistsFor = (facts: { name: { en: string }; values?: { en: string }[] }[]) =>
  checklists.filter((c) => facts.some((f) => f.name.en === c.fact && f.values?.some((v) => v.en === c.answer)))

/** The answer that follows from the ticks; `before` is the one from before the first. */
export const answerOf = (c: Checklist, ticked: string[], before?: string) => (ticked.length && !c.keeps.includes(before ?? '') ? c.answer : before)
