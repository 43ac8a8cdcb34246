import { quoteValue, splitFilterAndPipes, tokenizeQuery } from './query-syntax'
import { formatValue, isConcealed, itemsOf } from './values'
import { chineseLabelsOf, fieldLabel, fieldOfLabel, labelKey } from '../../words/event-fields'

export const maxSuggestions = 10

/** The part of a query that is being typed, and that a suggestion replaces. */
export interface Slot {
  start: number
  end: number
  /** What has been typed of it, without an opening quote. */
  prefix: string
  /** The field whose value is being typed. It is absent while a field's name is being typed. */
  field?: string
  /** What must be written before a value, or after a field's name. */
  operator: string
  /** The word before a field's name, with which its label may begin. */
  previousWord?: string
}

export interface Suggestion {
  /** Replaces the slot. */
  text: string
  label: string
  note: string
}

const nameCharacter = String.raw`[\p{L}\p{N}_.@/-]`
const termPattern = new RegExp(`^([-!！]*)(${nameCharacter}*)(?:([:：]?[!！]?[=＝]|[:：])(.*))?$`, 'su')
const restOfName = new RegExp(`^${nameCharacter}*`, 'u')

/** Returns the offset at which the last term of a text begins. */
function findTermStart(text: string): number {
  let start = 0
  let offset = 0
  for (const token of tokenizeQuery(text)) {
    offset += token.text.length
    if (/^[\s(（,，|｜]$/.test(token.text)) start = offset
  }
  return start
}

/** Returns the field that a name means. The words before it may belong to its label, as in "DNS 查询域名". */
function resolveField(before: string, name: string): string {
  const words = before.split(/[\s(（!！]+/).filter(Boolean)
  const longerLabels = [2, 1].map((count) => words.slice(-count).join('') + name)
  return [...longerLabels, name].map(fieldOfLabel).find(Boolean) ?? name
}

/** Returns what is being typed at the caret, or undefined if that cannot be completed. */
export function findSlot(query: string, caret: number): Slot | undefined {
  const termStart = findTermStart(query.slice(0, caret))
  const match = termPattern.exec(query.slice(termStart, caret))
  if (!match) return undefined
  const [, negation = '', name = '', operator, value = ''] = match
  const after = query.slice(caret)
  if (!operator) {
    const end = caret + restOfName.exec(after)![0].length
    const lastPipe = splitFilterAndPipes(query.slice(0, termStart))[1].split(/[|｜]/).at(-1)
    const needsColon = (!lastPipe || /^\s*(filter|where)\b/i.test(lastPipe)) && !/^[:：=＝!<>]/.test(query.slice(end))
    const previousWord = /(\w+) $/.exec(query.slice(0, termStart))?.[1]
    return { start: termStart + negation.length, end, prefix: name, operator: needsColon ? ':' : '', previousWord }
  }
  // Only a plain or an unfinished quoted value is completed, and no comparison, pattern or function.
  const [, quote, prefix] = /^(["“]?)(?![~<>*'`])([^"“”*]*)$/.exec(value) ?? []
  if (!name || prefix === undefined) return undefined
  return {
    start: caret - value.length,
    end: caret + (quote ? /^([^"“”]*["”](?=[\s)）]|$))?/ : /^[^\s)）|｜]*/).exec(after)![0].length,
    prefix: quote ? prefix.replaceAll('\\\\', '\\') : prefix,
    field: resolveField(query.slice(0, termStart), name),
    operator: /[=＝]$/.test(operator) ? '' : '=',
  }
}

/** Rates how well some names fit a typed text: 0 if one equals it, up to 3 if one only contains it, and -1 if none does. */
function rankMatch(names: string[], typed: string): number {
  const tests = [
    (name: string) => name === typed,
    (name: string) => name.startsWith(typed),
    (name: string) => name.includes(`.${typed}`),
    (name: string) => name.includes(typed),
  ]
  return tests.findIndex((fits) => names.some(fits))
}

/** Returns the items that fit a typed text, the best first and otherwise in their own order. */
function pickMatches<T>(items: T[], namesOf: (item: T) => string[], typed: string): T[] {
  return items
    .map((item) => ({ item, rank: rankMatch(namesOf(item).map(labelKey), labelKey(typed)) }))
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank)
    .slice(0, maxSuggestions)
    .map(({ item }) => item)
}

/** Returns a field's label without spaces, and without its first word if that has been typed already. */
function completeLabel(field: string, { previousWord = '' }: Slot): string | undefined {
  const words = chineseLabelsOf(field)[0]?.split(' ')
  return words?.slice(words[0]!.toLowerCase() === previousWord.toLowerCase() ? 1 : 0).join('')
}

/** Suggests fields by their names and labels. One who types Chinese gets the label, which the node also understands. */
export function suggestFields(slot: Slot, fields: string[]): Suggestion[] {
  const typesChinese = /\p{Script=Han}/u.test(slot.prefix)
  return pickMatches(fields, (field) => [field, ...chineseLabelsOf(field)], slot.prefix).map((field) => {
    const typedLabel = typesChinese ? completeLabel(field, slot) : undefined
    const label = fieldLabel(field)
    return { text: (typedLabel ?? quoteValue(field)) + slot.operator, label, note: label === field ? '' : field }
  })
}

/** Suggests the values of a field, which are given most frequent first. Masked and encrypted ones are left out. */
export function suggestValues(slot: Slot, values: string[]): Suggestion[] {
  const items = [...new Set(values.flatMap((value) => itemsOf(value)))].filter((item) => !isConcealed(item))
  const labelOf = (item: string) => formatValue(slot.field!, item)
  return pickMatches(items, (item) => [item, labelOf(item)], slot.prefix).map((item) => ({
    text: `${slot.operator}${quoteValue(item)} `,
    label: labelOf(item),
    note: labelOf(item) === formatValue('', item) ? '' : item,
  }))
}

/** Returns the query with a suggestion in its slot, and the new position of the caret. */
export function applySuggestion(query: string, slot: Slot, { text }: Suggestion) {
  const head = query.slice(0, slot.start) + text
  const rest = query.slice(slot.end)
  return { query: head + (text.endsWith(' ') ? rest.trimStart() : rest), caret: head.length }
}
