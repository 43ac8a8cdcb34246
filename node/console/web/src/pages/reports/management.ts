import type { Schemas } from '../../api/client'

/** The counters of one row of the statistics, by name. */
export type Counts = Schemas['StatsRow']['counts']

/**
 * The mean time until an alert group was claimed, in milliseconds. `taken` counts the claimed groups, and
 * `take_seconds` is the sum of their waiting times.
 */
export const meanClaimWaitMs = (c: Counts) => (c.taken ? ((c.take_seconds ?? 0) * 1000) / c.taken : undefined)

/** Reports whether a statistic is computed from alert groups that the node is still loading. */
export const isLoading = (overview: Pick<Schemas['StatsOverview'], 'loading'>, statistic: string) =>
  !!overview.loading && ['groups', 'unassigned', 'wait'].includes(statistic)

/** The share of vulnerabilities that are fixed. `findings` counts those that are still open. */
export const remediationRate = ({ fixed = 0, findings = 0 }: Counts) =>
  fixed + findings ? fixed / (fixed + findings) : undefined

/** Formats a share as a percentage, rounded down so that 100% means all. The 1e-9 absorbs floating-point error. */
export const formatPercent = (share: number) => `${Math.floor(share * 1000 + 1e-9) / 10}%`

/** Returns the direction (`way`) and the relative size (`share`) of a change. A change from zero has no `share`. */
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
