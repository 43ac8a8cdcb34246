/**
 * One call of a beacon, which is malware that contacts its server at regular intervals. `at` is in Unix milliseconds.
 * `seconds` is the time since the previous call, so the first call has none. `bytes` is absent if the connection was
 * still open.
 */
export interface Call {
  at: number
  seconds?: number
  bytes?: number
}

const splitWords = (values: string[] | undefined) => values?.[0]?.split(' ') ?? []

/**
 * Returns the calls in an alert's metadata, or none if it has no valid series. The metadata gives the time of the first
 * call, and space-separated lists of the intervals in milliseconds and of the sizes. An unknown size is "-".
 */
export function parseCalls(metadata: Record<string, string[]> | undefined): Call[] {
  const intervals = splitWords(metadata?.call_intervals).map(Number)
  const sizes = splitWords(metadata?.call_bytes).map(Number)
  const calls: Call[] = []
  let at = Number(metadata?.calls_start?.[0])
  for (const [i, size] of sizes.entries()) {
    const interval = i === 0 ? 0 : (intervals[i - 1] ?? NaN)
    at += interval
    if (Number.isNaN(new Date(at).getTime())) return []
    calls.push({
      at,
      seconds: i === 0 ? undefined : Math.round(interval / 100) / 10,
      bytes: Number.isFinite(size) ? size : undefined,
    })
  }
  return calls
}
