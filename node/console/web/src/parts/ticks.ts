const minuteMs = 60_000
const beijingOffsetMs = 8 * 60 * minuteMs
/** The distances between ticks that read well: parts of an hour, parts of a day, and days. */
const roundIntervalsMs = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 4320].map((n) => n * minuteMs)

/**
 * Returns the indexes of the bars that show their label, at most `max`. Bars that say when they begin (`at`) get them
 * at round times in Beijing. Of other bars, the middle one of each run has one.
 */
export function chooseTicks(bars: { at?: string }[], max: number): number[] {
  const indexes = bars.map((_, i) => i)
  const times = bars.map((bar) => Date.parse(bar.at ?? '') + beijingOffsetMs)
  for (const interval of roundIntervalsMs) {
    const ticks = indexes.filter((i) => times[i]! % interval === 0)
    if (ticks.length >= 2 && ticks.length <= max) return ticks
  }
  const run = Math.ceil(bars.length / max)
  return indexes.filter((i) => i % run === Math.floor(run / 2))
}
