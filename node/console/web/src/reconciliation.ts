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

// The order in which a link sends record classes (cascade/wire/class.go). Other classes follow these.
const classPriority = ['warning', 'incident', 'ticket', 'alarm', 'alert', 'audit', 'authentication']
const rank = (name: string) => classPriority.indexOf(name) + 1 || classPriority.length + 1

/** Sums the counts by record class, the most urgent class first. */
export function byClass(counts: ClassCounts[]): ClassCounts[] {
  const classes = [...new Set(counts.map((a) => a.class))].sort((a, b) => rank(a) - rank(b))
  return classes.map((name) => ({ class: name, ...totalCounts(counts.filter((a) => a.class === name)) }))
}

/** Reconciles an origin with this site: compares the counts that the origin last reported with its streams in this site's ledger. */
export function countsFromOrigin(reported: Record<string, number>, streams: Schemas['Balance'][]): ClassCounts[] {
  return [...new Set([...Object.keys(reported), ...streams.map((l) => l.class)])].map((name) => {
    const here = totalCounts(streams.filter((l) => l.class === name))
    const produced = Math.max(reported[name] ?? 0, here.produced) // records can arrive before the report that counts them
    return {
      class: name,
      produced,
      delivered: here.produced - here.shed,
      shed: here.shed,
      pending: produced - here.produced,
    }
  })
}
