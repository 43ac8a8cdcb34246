import type { Schemas } from '../../api/client'

export type Counts = Schemas['StatsRow']['counts']

/** The mean wait of the alert groups that were claimed, in milliseconds. */
export const meanClaimWaitMs = (c: Counts) => (c.taken ? ((c.take_seconds ?? 0) * 1000) / c.taken : undefined)

/** The share of vulnerabilities that are fixed. */
export const remediationRate = ({ fixed = 0, findings = 0 }: Counts) =>
  fixed + findings ? fixed / (fixed + findings) : undefined

/** Formats a percentage, rounded down so that 100% means all. */
export const formatPercent = (share: number) => `${Math.floor(share * 1000 + 1e-9) / 10}%`

/** Returns the change of a value. There is no relative change from zero. */
export function changeOf(now: number, before: number): { way: 'same' | 'more' | 'less'; share?: number } {
  const direction = now > before ? 'more' : 'less'
  return {
    way: now === before ? 'same' : direction,
    share: before ? Math.abs(now - before) / before : undefined,
  }
}

/** Sorts rows worst first, and those without a value last. */
export function sortWorstFirst<Row>(
  rows: Row[],
  value: (row: Row) => number | undefined,
  higherIsBetter = false,
): Row[] {
  const badness = (row: Row) => (value(row) === undefined ? -Number.MAX_VALUE : value(row)! * (higherIsBetter ? -1 : 1))
  return [...rows].sort((a, b) => badness(b) - badness(a))
}
