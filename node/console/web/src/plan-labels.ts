import { i18n } from './words'

// Display labels for the terms of an emergency plan. The wording is changed here because the plan itself cannot be
// reworded, for two reasons. Cases store the plan's English terms as identifiers. And sites of different releases
// recognise a shipped plan by the digest of its text.

interface Word {
  zh: string
  en: string
}

const termLabels = new Map([
  ['disposal', 'remediation'],
  ['disposal finished', 'remediation completed'],
  ['阻断泄密渠道', '切断泄密渠道'],
  ['网监处赶到现场，追查攻击源，阻断入侵', '网监处赶到现场，追查攻击源，阻止入侵'],
])
const levelLabels = new Map([
  ['fairly major', 'significant'],
  ['general', 'minor'],
])
/** Labels for the facts by which an incident is graded. */
const factLabels = new Map([
  ['cii', 'critical information infrastructure'],
  ['object', 'affected system'],
  ['loss', 'system loss'],
  ['data.kind', 'data affected'],
  ['data.act', 'what happened to the data'],
  ['data.threat', 'threat from the data'],
])

/**
 * The node adapts the Chinese name of an authority to the tier of the case's site, but leaves the English name as the
 * plan has it. This table derives the English tier from the start of the Chinese name.
 */
const tierByChinesePrefix: [RegExp, string][] = [
  [/^(省|自治区)/, 'provincial'],
  [/^上级/, 'higher'],
  [/^区/, 'district'],
  [/^旗/, 'banner'],
  [/^(州|盟)/, 'prefecture'],
  [/^市/, 'city'],
]

/** Returns a term of a plan in the user's language. */
export function planWord(w: Word): string {
  const text = w[i18n.global.locale.value]
  const label = termLabels.get(text)
  if (label) return label
  const hasTranslation = w.zh !== w.en
  const tier = hasTranslation && tierByChinesePrefix.find(([prefix]) => prefix.test(w.zh))?.[1]
  return tier ? text.replace(/^(county|city|provincial)(?= )/, tier) : text
}

/**
 * Formats the name of a level, or a text made of grading criteria and answers. Identifiers such as `fairly_large`
 * become plain words.
 */
export function readablePlanText(w: Word, of: 'level' | 'facts' = 'facts'): string {
  const text = planWord(w)
  if (i18n.global.locale.value === 'zh') return text
  if (of === 'level') return levelLabels.get(text) ?? text
  // The split keeps its separators. In a part without a label, dots and underscores between letters become spaces.
  return text
    .split(/(: |; | or )/)
    .map((part) => factLabels.get(part) ?? part.replace(/(?<=[a-z])[._](?=[a-z])/g, ' '))
    .join('')
}
