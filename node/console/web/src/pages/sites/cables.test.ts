import { expect, test, vi } from 'vitest'
import { h } from 'vue'
import { renderToString } from 'vue/server-renderer'
import { cablesOf, type Cable } from './cables'
import Cables from './Cables.vue'
import type { Schemas } from '../../api/client'

vi.mock('vue-i18n', () => ({ useI18n: () => ({ t: (key: string) => key }) }))

const site = (link: string, health: object = {}) =>
  ({ name: '天河区', link, health: { captures: 1, problems: [], ...health } }) as unknown as Schemas['TopologySite']
const drawn = async (cables: Cable[]) =>
  [...(await renderToString(h(Cables, { cables }))).matchAll(/<li class="(\w+)"/g)].map((m) => m[1])

test('a pulled cable is drawn broken in the topology of its site', async () => {
  const probes = [
    { name: 'eth1', node: 'n1', state: 'unplugged' },
    { name: 'eth1', node: 'n2', state: 'up' },
  ] as Schemas['ProbeState'][]
  const cables = cablesOf(site('self'), probes)
  expect(cables[0]).toEqual({ from: 'eth1', to: 'n1', state: 'unplugged' })
  expect(await drawn(cables)).toEqual(['unplugged', 'up'])
})

test('the sites above draw it from the health that is reported, and trust no old report', () => {
  const problems = [{ id: 'no_traffic', level: 'blind', node: 'n1', detail: 'eth1' }]
  expect(cablesOf(site('online', { problems }))).toEqual([{ from: 'eth1', to: 'n1', state: 'silent' }])
  expect(cablesOf(site('online')).map((c) => c.state)).toEqual(['up'])
  expect(cablesOf(site('offline', { stale: true })).map((c) => c.state)).toEqual(['offline'])
  expect(cablesOf(site('online', { captures: 0 }))).toEqual([])
})

test('a silent input of logs is no mirror port', () => {
  const problems = [{ id: 'no_traffic', level: 'blind', node: 'n1', detail: 'syslog' }]
  expect(cablesOf(site('online', { captures: 0, inputs: 1, problems }))).toEqual([])
})
