import { computed, ref } from 'vue'
import { useParam } from '../../url-state'
import type { Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { toBeijingTime } from '../../words/format'

export type TraceQuery = Schemas['LeakQuestion']

/**
 * Holds the subject of a trace, which investigates a data leak in a business system. The subject is an alert, an
 * account, an address or a clue. The clue is personal data, so it is kept out of the URL and the browser's history.
 */
export function useTraceQuery() {
  const parts = Object.entries({
    alert: useParam('alert'),
    account: useParam('account'),
    address: useParam('address'),
    clue: ref(''),
  })
  const traceQuery = computed<TraceQuery | undefined>(() =>
    parts.some(([, part]) => part.value)
      ? Object.fromEntries(parts.map(([name, part]) => [name, part.value]))
      : undefined,
  )
  const setTraceQuery = (q: TraceQuery) =>
    parts.forEach(([name, part]) => (part.value = q[name as keyof TraceQuery] ?? ''))
  return { traceQuery, setTraceQuery }
}

/**
 * Returns the query for an actor. An actor is an account name, or an IPv4 or IPv6 address if the log names no account.
 */
export const queryForActor = (actor: string): TraceQuery =>
  /^(\d+\.){3}\d+$|:.*:/.test(actor) ? { address: actor } : { account: actor }

/** Returns the Beijing midnight that starts the last `days` days, including today. */
export const startOfLastDays = (days: number) =>
  `${toBeijingTime(serverTime() - (days - 1) * 86_400_000).slice(0, 10)}T00:00:00+08:00`

/** Extracts the account from the `entity` of a business system's alert, which reads "user:ACCOUNT, system:…". */
export const accountOf = (entity = '') => /^user:(.*), system:/.exec(entity)?.[1]
