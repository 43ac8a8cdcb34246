import { quoteValue } from './query-syntax'
import { formatValue, isConcealed, itemsOf } from './values'
import type { Schemas } from '../../api/client'
import { chineseLabelsOf, fieldLabel, labelKey } from '../../words/event-fields'

export const maxSuggestions = 10

/** The part of a query that is being typed, and that a suggestion replaces. The node's parser finds it. */
export type Slot = Schemas['QuerySlot']

export interface Suggestion {
  /** Replaces the slot. */
  text: string
  label: string
  note: string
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
function completeLabel(field: string, { previous_word: previousWord = '' }: Slot): string | undefined {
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
export function applySuggestion(slot: Slot, { text }: Suggestion) {
  const head = slot.head + text
  return { query: head + (text.endsWith(' ') ? slot.tail.trimStart() : slot.tail), caret: head.length }
}
