import { i18n } from './words'

// Display labels for the terms of a plan. Cases store a plan's English terms as names, and sites of different releases identify a shipped plan by the
// digest of its text, so the plan itself cannot be reworded.

interface Word {
  zh: string
  en: string
}

const labels = new Map([
  ['disposal', 'remediation'],
  ['disposal finished', 'remediation completed'],
  ['阻断泄密渠道', '切断泄密渠道'],
  ['网监处赶到现场，追查攻击源，阻断入侵', '网监处赶到现场，追查攻击源，阻止入侵'],
])
const levels = new Map([
  ['fairly major', 'significant'],
  ['general', 'minor'],
])
const facts = new Map([
  ['cii', 'critical information infrastructure'],
  ['object', 'affected system'],
  ['loss', 'system loss'],
  ['data.kind', 'data affected'],
  ['data.act', 'what happened to the data'],
  ['data.threat', 'threat from the data'],
])

/** The node names an authority in Chinese by the tier of the case's site, but in English as the plan stores it. */
const tiers: [RegExp, string][] = [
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
  const tier = w.zh !== w.en && tiers.find(([begins]) => begins.test(w.zh))?.[1]
  return labels.get(text) ?? (tier ? text.replace(/^(county|city|provincial)(?= )/, tier) : text)
}

/** Formats the name of a level, or a text made of grading criteria and answers, without identifiers such as `fairly_large`. */
export function readablePlanText(w: Word, of: 'level' | 'facts' = 'facts'): string {
  const text = planWord(w)
  if (i18n.global.locale.value === 'zh') return text
  if (of === 'level') return levels.get(text) ?? text
  return text
    .split(/(: |; | or )/)
    .map((part) => facts.get(part) ?? part.replace(/(?<=[a-z])[._](?=[a-z])/g, ' '))
    .join('')
}
