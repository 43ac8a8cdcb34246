import { computed, reactive } from 'vue'
import type { Group } from './group'
import { useList, useOneOf, useParam } from '../../address'
import { serverTime } from '../../clock'

/** The length of each relative time range, in hours. */
export const spans = { '1h': 1, '24h': 24, '7d': 7 * 24, '30d': 30 * 24, '180d': 180 * 24 }

/** The filter of the list. It is stored in the URL, so all components of the page share it. */
export function useFilter() {
  const filter = reactive({
    scope: useParam('scope'),
    span: useOneOf('span', ['24h', '1h', '7d', '30d', '180d']),
    from: useParam('from'),
    to: useParam('to'),
    q: useParam('q'),
    attack: useParam('attack'),
    mine: useParam('mine'),
    bucket: useParam('bucket'),
    source: useParam('source'),
    target: useParam('target'),
    system: useParam('system'),
    min_count: useParam('min_count'),
    level: useList('severity'),
    state: useList('state'),
    kind: useList('kind'),
    site: useList('site'),
    zone: useList('zone'),
    threat: useList('threat'),
    cause: useList('cause'),
    device: useList('device'),
    watch: useList('watch'),
    outcome: useList('outcome'),
  })
  const emptyCriteria = {
    q: '',
    attack: '',
    mine: '',
    bucket: '',
    source: '',
    target: '',
    system: '',
    min_count: '',
    level: [],
    state: [],
    kind: [],
    site: [],
    zone: [],
    threat: [],
    cause: [],
    device: [],
    watch: [],
    outcome: [],
  }
  const range = () => ({
    scope: filter.scope || undefined,
    from:
      filter.from || new Date((Date.parse(filter.to) || serverTime()) - spans[filter.span] * 3_600_000).toISOString(),
    to: filter.to || undefined,
  })
  const query = () => ({
    ...range(),
    q: filter.q || undefined,
    attack: filter.attack || undefined,
    mine: !!filter.mine,
    bucket: filter.bucket || undefined,
    source: filter.source || undefined,
    target: filter.target || undefined,
    system: filter.system || undefined,
    min_count: Number(filter.min_count) || undefined,
    level: filter.level as ('1' | '2' | '3' | '4')[],
    state: filter.state as Group['state'][],
    kind: filter.kind,
    site: filter.site,
    zone: filter.zone,
    threat: filter.threat,
    cause: filter.cause,
    device: filter.device,
    watch: filter.watch,
    outcome: filter.outcome as NonNullable<Group['outcome']>[],
  })
  const narrowed = computed(() =>
    (Object.keys(emptyCriteria) as (keyof typeof emptyCriteria)[]).some((name) => filter[name].length),
  )
  return { filter, range, query, narrowed, clear: () => Object.assign(filter, emptyCriteria) }
}
