import type { Schemas } from './api/client'

/**
 * Accounts for the records that a site sends up to its parent: produced = delivered + shed + pending. Shed records were
 * dropped because of a quota.
 */
export interface RecordCounts {
  produced: number
  delivered: number
  shed: number
  pending: number
}
/** The counts for one class of records, such as alerts or audit entries. */
type ClassCounts = RecordCounts & { class: string }
export const countNames = ['produced', 'delivered', 'shed', 'pending'] as const

/** Returns the key of a count's label. On a one-way link, nothing is known to be delivered. */
export const labelOfCount = (name: string, isOneWay?: boolean) => (isOneWay && name === 'delivered' ? 'written' : name)

/** Counts the records that a stream has written as delivered. Label the result with `labelOfCount`. */
export const withWritten = (stream: Schemas['Balance']) => ({
  ...stream,
  delivered: stream.delivered + (stream.written ?? 0),
})

export function totalCounts(counts: RecordCounts[]): RecordCounts {
  const sum = { produced: 0, delivered: 0, shed: 0, pending: 0 }
  for (const a of counts) for (const name of countNames) sum[name] += a[name]
  return sum
}

// The order in which a link sends record classes (cascade/wire/class.go). Other classes follow these.
const classPriority = ['warning', 'incident', 'ticket', 'alarm', 'alert', 'audit', 'authentication']
function rank(name: string) {
  const index = classPriority.indexOf(name)
  return index < 0 ? classPriority.length : index
}

/** Sums the counts by record class, the most urgent class first. */
export function byClass(counts: ClassCounts[]): ClassCounts[] {
  const classes = [...new Set(counts.map((a) => a.class))].sort((a, b) => rank(a) - rank(b))
  return classes.map((name) => ({ class: name, ...totalCounts(counts.filter((a) => a.class === name)) }))
}

/**
 * Works out how many records of an origin (the site that produced them) have reached this site. `reported` holds the
 * number that the origin says it has produced, by class. `streams` holds this site's own counts of that origin's
 * records. Records that are reported but not yet known here are pending.
 */
export function countsFromOrigin(reported: Record<string, number>, streams: Schemas['Balance'][]): ClassCounts[] {
  const classes = new Set([...Object.keys(reported), ...streams.map((stream) => stream.class)])
  return [...classes].map((name) => {
    const here = totalCounts(streams.filter((stream) => stream.class === name))
    // Records can arrive before the report that counts them.
    const produced = Math.max(reported[name] ?? 0, here.produced)
    return {
      class: name,
      produced,
      delivered: here.produced - here.shed,
      shed: here.shed,
      pending: produced - here.produced,
    }
  })
}
