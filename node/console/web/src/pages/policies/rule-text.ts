/** Splits a rule into its header and options. A semicolon after a backslash does not end an option. */
function partsOf(rule: string): string[] {
  const optionsStart = rule.indexOf('(') + 1
  // An option ends with its semicolon. The last option also takes the closing parenthesis.
  const options = rule.slice(optionsStart).match(/(?:\\.|[^;])+;?(?:\s*\)$)?/g) ?? []
  return [rule.slice(0, optionsStart), ...options].map((p) => p.trim()).filter(Boolean)
}

/** Breaks a rule into lines for reading. A modifier stays on the line of the option that it modifies. */
export function wrapRule(rule: string): string {
  const modifier = /^(nocase|depth|offset|distance|within|fast_pattern|startswith|endswith|reference|rev)\b/
  const separatorBefore = (option: string) => (modifier.test(option) ? ' ' : '\n  ')
  return partsOf(rule)
    .map((part, i) => (i === 0 ? part : separatorBefore(part) + part))
    .join('')
}

/**
 * Returns the removed options as `went` and the added ones as `came`. If only the order differs, it returns both rules
 * whole.
 */
export function diffRuleOptions(before: string, after: string) {
  const oldParts = partsOf(before)
  const newParts = partsOf(after)
  const went = oldParts.filter((p) => !newParts.includes(p)).join(' ')
  const came = newParts.filter((p) => !oldParts.includes(p)).join(' ')
  return went || came ? { went, came } : { went: before, came: after }
}

/** Splits a line around the word that begins at `column`, which counts characters from 1. */
export function splitAtColumn(line: string, column: number): [before: string, word: string, after: string] {
  const before = [...line].slice(0, column - 1).join('')
  const word = /^([\w.-]+|.)/u.exec(line.slice(before.length))?.[0] ?? ''
  return [before, word, line.slice(before.length + word.length)]
}
