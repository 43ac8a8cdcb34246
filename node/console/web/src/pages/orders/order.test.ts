import { expect, test } from 'vitest'
import {
  findIsolationTarget,
  formatOrderKey,
  listParts,
  parseOrderKey,
  selectIsolations,
  splitTargets,
  type Order,
} from './order'
import type { Schemas } from '../../api/client'

const host = { site: '440106', address: '10.0.0.7', host_name: 'pc07' }

test.each([
  [{}, '10.0.0.7'],
  [{ address: '' }, 'pc07'],
  [{ ambiguity: 'reassigned_address' }, 'pc07'],
  [{ ambiguity: 'shared_name' }, '10.0.0.7'],
  [{ ambiguity: 'shared_name', address: '' }, undefined],
  [{ ambiguity: 'shared_address' }, undefined],
  [{ behind_relay: true }, undefined],
])('a host with %j is isolated by %s', (change, target) => {
  expect(findIsolationTarget({ ...host, ...change } as Schemas['CompromiseHost'])).toBe(target)
})

test('a host is released by its address, and by the ID of each active order that applies elsewhere', () => {
  const orders = [
    { id: 'here', state: 'in_force', addresses: [host.address] },
    { id: 'nowhere', state: 'failed', addresses: [] },
    { id: 'old', state: 'expired', addresses: [] },
  ]
  const listTargets = (story: object) =>
    selectIsolations({ host, ...story } as Schemas['CompromiseHostStory']).map((s) => s.target)
  expect(listTargets({ orders, isolation: { target: host.address } })).toEqual([host.address, 'nowhere'])
  expect(listTargets({ orders })).toEqual(['here', 'nowhere'])
  expect(listTargets({})).toEqual([])
})

test('the key of an order finds it without naming its site, which may be above this one', () => {
  const key = formatOrderKey({ id: 'a1', action: 'block', site: '440000', target: '2001:db8::1' } as Order)
  expect(parseOrderKey(key)).toEqual({ action: 'block', target: 'a1', ended: true })
})

test("an order without an ID is found by its site and target, and a device's order has no such key", () => {
  const key = formatOrderKey({ id: '', action: 'block', site: '440106', target: '2001:db8::1' } as Order)
  expect(parseOrderKey(key)).toEqual({ action: 'block', site: '440106!', target: '2001:db8::1', ended: false })
  expect(parseOrderKey('18c2f3a9')).toBeUndefined()
})

test('a block offers its parts, and the address of the page even if that lies in a network', () => {
  const block = (...addresses: string[]) => ({ id: 'a1', action: 'block', addresses }) as Order
  expect(listParts(block('192.0.2.1'), '192.0.2.1')).toEqual([])
  expect(listParts(block('192.0.2.1', '192.0.2.2'))).toEqual(['192.0.2.1', '192.0.2.2'])
  expect(listParts(block('192.0.2.0/24'), '192.0.2.1')).toEqual(['192.0.2.1', '192.0.2.0/24'])
})

test('typed targets are split at any separator, and a range stays whole', () => {
  expect(splitTargets('203.0.113.9，198.51.100.0/24、2001:db8::1\n192.0.2.200 - 205; ')).toEqual([
    '203.0.113.9',
    '198.51.100.0/24',
    '2001:db8::1',
    '192.0.2.200-205',
  ])
})
