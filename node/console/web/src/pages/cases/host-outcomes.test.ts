import { expect, test } from 'vitest'
import { listNewOutcomes, type TicketHost } from './host-outcomes'

const hosts: TicketHost[] = [
  { site: '440106', key: 'a', outcome: 'cleaned' },
  { site: '440106', key: 'b', outcome: 'open' },
  { site: '440106', key: 'c' },
]

test('an entry states the new outcomes and the hosts that are still open', () => {
  expect(listNewOutcomes(hosts, { a: 'cleaned', c: 'harmless' })).toEqual({ b: 'open', c: 'harmless' })
})

test('a choice for a host that was given again since is dropped', () => {
  expect(listNewOutcomes(hosts.slice(2), { a: 'cleaned' })).toBeUndefined()
})
