/** The moments of a deadline. Without `due` no number is printed in the plan: nobody is late, and the time taken is shown. */
export interface DeadlineTimes {
  start: string
  due?: string
  done?: string
  paused?: boolean
  /** When one without a number turns red. */
  alarm?: string
}

export interface DeadlineStatus {
  state: 'running' | 'counting' | 'paused' | 'over' | 'met' | 'late'
  /** Milliseconds: left while it runs, beyond it when it is over or was late, else since the start. */
  ms: number
  /** How much of the time is used, from 0 to 1. */
  part: number
  red: boolean
}

/** What a deadline shows at a moment. It turns red when less than a third is left. */
export function deadlineStatus(m: DeadlineTimes, now: number): DeadlineStatus {
  if (m.paused) return { state: 'paused', ms: 0, part: 0, red: false }
  const elapsed = Math.max(0, (m.done ? Date.parse(m.done) : now) - Date.parse(m.start))
  if (!m.due) return { state: m.done ? 'met' : 'counting', ms: elapsed, part: 0, red: !m.done && !!m.alarm && now >= Date.parse(m.alarm) }
  const allowed = Math.max(1, Date.parse(m.due) - Date.parse(m.start))
  if (elapsed > allowed) return { state: m.done ? 'late' : 'over', ms: elapsed - allowed, part: 1, red: true }
  const part = elapsed / allowed
  if (m.done) return { state: 'met', ms: elapsed, part, red: false }
  return { state: 'running', ms: allowed - elapsed, part, red: part > 2 / 3 }
}
