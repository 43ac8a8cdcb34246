/**
 * The times of a deadline. `due` is absent if the emergency plan sets no time limit. Such a deadline cannot be missed,
 * and the elapsed time is shown instead.
 */
export interface DeadlineTimes {
  start: string
  due?: string
  done?: string
  paused?: boolean
  /** `due` may still change, because its year's holidays are not announced. */
  provisional?: boolean
  /** The time at which a deadline without `due` turns red. */
  alarm?: string
}

export interface DeadlineStatus {
  /**
   * `running`: the deadline is ahead. `counting`: there is no time limit. `over`: the deadline has passed and the task
   * is not done. `met` and `late`: the task was done in time, or too late.
   */
  state: 'running' | 'counting' | 'paused' | 'over' | 'met' | 'late'
  /** The milliseconds left if running, overdue if over or late, and elapsed if counting or met. It is 0 if paused. */
  ms: number
  /** How much of the time is used, from 0 to 1. */
  part: number
  red: boolean
}

/** Returns the status of a deadline at the time `now`. It turns red when less than a third of the time is left. */
export function deadlineStatus(times: DeadlineTimes, now: number): DeadlineStatus {
  if (times.paused) return { state: 'paused', ms: 0, part: 0, red: false }
  const elapsed = Math.max(0, (times.done ? Date.parse(times.done) : now) - Date.parse(times.start))
  if (!times.due)
    return {
      state: times.done ? 'met' : 'counting',
      ms: elapsed,
      part: 0,
      red: !times.done && !!times.alarm && now >= Date.parse(times.alarm),
    }
  const allowed = Math.max(1, Date.parse(times.due) - Date.parse(times.start))
  if (elapsed > allowed) return { state: times.done ? 'late' : 'over', ms: elapsed - allowed, part: 1, red: true }
  const part = elapsed / allowed
  if (times.done) return { state: 'met', ms: elapsed, part, red: false }
  return { state: 'running', ms: allowed - elapsed, part, red: part > 2 / 3 }
}
