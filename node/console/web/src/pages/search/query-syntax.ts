// Highlights a query, and adds conditions to it. Only the node parses it.

// A token is a quoted string (the closing quote may be missing), a word with an optional colon, or any one character.
const token =
  /"(?:\\.|[^"\\])*"?|(?<![\p{L}\p{N}_])'(?:\\.|[^'\\])*'?|`[^`]*`?|“[^“”]*”?|[\p{L}\p{N}_.@]+[:：]?|&&|[|｜]{2}|[^]/gu

function kindOf(text: string) {
  if (/^[\p{L}_@].*[:：]$/u.test(text)) return 'field'
  return /^(and|or|not|或者?|并?且|与|非|&&|[|｜]+|!)$/i.test(text) ? 'joint' : '' // "joint" is the CSS class of an operator
}

/** Splits a query into tokens whose concatenation is the query. */
export function tokenizeQuery(query: string) {
  return (query.match(token) ?? []).map((text) => ({
    text,
    kind: kindOf(text),
  }))
}

/** Splits a query at the first `|` outside parentheses into its filter and its pipes. */
export function splitFilterAndPipes(query: string): [filter: string, pipes: string] {
  let depth = 0
  for (const { 0: text, index } of query.matchAll(token)) {
    depth += Number(/^[(（[【]$/.test(text)) - Number(/^[)）\]】]$/.test(text))
    if ((text === '|' || text === '｜') && depth === 0) return [query.slice(0, index), query.slice(index)]
  }
  return [query, '']
}

/** Writes a value or the name of a field so that it cannot be read as query syntax. */
export const quoteValue = (text: string) =>
  /^[\w.]+$/.test(text) && !/^(and|or|not)$/i.test(text) ? text : JSON.stringify(text)

/**
 * Builds the condition that a field has one of some values. The field and the values come from events, which attackers
 * control, so they are quoted to keep them from being read as query syntax.
 */
export const buildOneOfCondition = (field: string, values: string[]) =>
  `${quoteValue(field)}:${values.length === 1 ? `=${quoteValue(values[0]!)}` : `in(${values.map(quoteValue).join(', ')})`}`

/**
 * Builds the condition that a field has one of some values as they are stored. A list is stored as a JSON array and
 * needs exact(), because on a list the node takes "=" to mean one item.
 */
export function buildStoredValueCondition(field: string, values: string[]): string {
  if (!values.some((value) => value.startsWith('['))) return buildOneOfCondition(field, values)
  const conditions = values.map((value) => `${quoteValue(field)}:exact(${JSON.stringify(value)})`)
  return conditions.length === 1 ? conditions[0]! : `(${conditions.join(' or ')})`
}

/** Builds the condition that a list holds an item. */
export const buildItemCondition = (field: string, item: string) =>
  `${quoteValue(field)}:json_array_contains_any(${JSON.stringify(item)})`

/** Builds the condition that a field contains a text, in any case. */
export const buildContainsCondition = (field: string, text: string) =>
  `${quoteValue(field)}:~${JSON.stringify(`(?i)${text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}`)}`

/** The query with more conditions, all of which must hold. */
export function addConditions(query: string, conditions: string[]): string {
  if (!conditions.length) return query.trim() || '*'
  const [filter, pipes] = splitFilterAndPipes(query)
  const groupedFilter = tokenizeQuery(filter).some((p) => /^(or|或者?|\|\|)$/i.test(p.text.normalize('NFKC')))
    ? `(${filter.trim()})`
    : filter.trim()
  return [groupedFilter === '*' ? '' : groupedFilter, ...conditions, pipes].filter(Boolean).join(' ')
}
