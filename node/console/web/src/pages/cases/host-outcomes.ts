import type { Schemas } from '../../api/client'

export type TicketHost = NonNullable<Schemas['CaseView']['campaign_hosts']>[number]

export const hostOutcomes = ['cleaned', 'isolated', 'harmless', 'not_found', 'open'] as const

export const formatHost = ({ name, address }: TicketHost) => [name, address].filter(Boolean).join(' ')

/**
 * Returns the outcomes that an entry states, by the keys of their hosts. A final outcome that has not changed is left
 * out, so that it keeps its time: a hit after that time is new work.
 */
export function listNewOutcomes(hosts: TicketHost[], chosen: Record<string, string>) {
  const outcomes: Record<string, string> = {}
  for (const { key = '', outcome: known } of hosts) {
    const outcome = chosen[key] || known
    if (outcome && (outcome !== known || outcome === 'open')) outcomes[key] = outcome
  }
  return Object.keys(outcomes).length ? outcomes : undefined
}
