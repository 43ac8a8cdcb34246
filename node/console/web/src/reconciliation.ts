import type { Schemas } from './api/client'

/** produced = delivered + shed + pending */
export interface RecordCounts {
  produced: number
  delivered: number
  shed: number
  pending: number
}
type ClassCounts = RecordCounts & { class: string }
export const countNames = ['produced', 'delivered', 'shed', 'pending'] as const

export function totalCounts(counts: RecordCounts[]): RecordCounts {
  const sum = { produced: 0, delivered: 0, shed: 0, pending: 0 }
  for (const a of counts) for (const name of countNames) sum[name] += a[name]
  return sum
}

// The order in which a line carries them (cascade/wire/class.go); the others follow.
const classPriority = ['warning', 'incident', 'ticket', 'alarm', 'alert', 'audit', 'authentication']
const rank = (name: string) => classPriority.indexOf(name) + 1 || classPriority.length + 1

/** One account a class, the most urgent first. */
export function byClass(counts: ClassCounts[]): ClassCounts[] {
  const classes = [...new Set(counts.map((a) => a.class))].sort((a, b) => rank(a) - rank(b))
  return classes.map((name) => ({ class: name, ...totalCounts(counts.filter((a) => a.class === name)) }))
}

/** The way from an origin to here: what it last said it has produced, against its lanes in this site's ledger. */
export function countsFromOrigin(reported: Record<string, number>, streams: Schemas['Balance'][]): ClassCounts[] {
  return [...new Set([...Object.keys(reported), ...streams.map((l) => l.class)])].map((name) => {
    const here = totalCounts(streams.filter((l) => l.class === name))
    const produced = Math.max(reported[name] ?? 0, here.produced) // records can be faster than the word about them
    return { class: name, produced, delivered: here.produced - here.shed, shed: here.shed, pending: produced - here.produced }
  })
}
