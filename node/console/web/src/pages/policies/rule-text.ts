/** Splits a rule into its header and options. A semicolon after a backslash does not end an option. */
function partsOf(rule: string): string[] {
  const open = rule.indexOf('(') + 1
  return [rule.slice(0, open), ...(rule.slice(open).match(/(?:\\.|[^;])+;?(?:\s*\)$)?/g) ?? [])]
    .map((p) => p.trim())
    .filter(Boolean)
}

/** Breaks a rule into lines for reading. A modifier stays on the line of the option that it modifies. */
export function wrapRule(rule: string): string {
  const modifier = /^(nocase|depth|offset|distance|within|fast_pattern|startswith|endswith|reference|rev)\b/
  return partsOf(rule)
    .map((p, i) => (i === 0 ? p : (modifier.test(p) ? ' ' : '\n  ') + p))
    .join('')
}

/** Returns the removed and the added options, or all options if only their order differs. */
export function diffRuleOptions(before: string, after: string) {
  const [a, b] = [partsOf(before), partsOf(after)]
  const went = a.filter((p) => !b.includes(p)).join(' ')
  const came = b.filter((p) => !a.includes(p)).join(' ')
  return went || came ? { went, came } : { went: before, came: after }
}

/** Splits a line around the word that begins at `column`, which counts characters from 1. */
export function splitAtColumn(line: string, column: number): [before: string, word: string, after: string] {
  const before = [...line].slice(0, column - 1).join('')
  const word = /^([\w.-]+|.)/u.exec(line.slice(before.length))?.[0] ?? ''
  return [before, word, line.slice(before.length + word.length)]
}
