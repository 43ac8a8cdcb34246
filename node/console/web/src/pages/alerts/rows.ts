import { computed, onScopeDispose, reactive, ref, shallowReactive, shallowRef, watch, type Ref } from 'vue'
import { useFilter } from './filter'
import type { Group } from './group'
import { useView } from './view'
import { client, unwrap, type Schemas } from '../../api/client'
import { subscribeToAlerts } from '../../live'
import { useAction, useLoad } from '../../load'
import { session } from '../../session'

export type Bucket = Schemas['TriageBucket']
export type Folding = ReturnType<typeof useLoaded>['folding']
type Page = Pick<Schemas['TriageListing'], 'groups' | 'folded' | 'buckets'>

const firstPage = 200
const largestPage = 5000
const every = 3000 // milliseconds until colleagues' decisions show; new alerts do not wait for this poll

const groupsOf = (page: Page) => page.groups.flatMap((g) => [g, ...(page.folded?.[g.id] ?? [])])

/** The loaded pages. The groups of one request are folded under the first of them, the lead, and are rows only while the lead is unfolded. */
export function useLoaded() {
  const topLevelIds = shallowRef<string[]>([])
  const buckets = shallowRef<Bucket[]>([])
  const unfolded = shallowReactive(new Set<string>())
  // These maps are not reactive, because they may hold 100 000 entries. Every reader must also read `changes`.
  const [groups, behind, leadIds] = [new Map<string, Group>(), new Map<string, string[]>(), new Map<string, string>()]
  const changes = ref(0)

  const groupOf = (id: string) => (changes.value ? groups.get(id) : undefined)
  const ids = computed(() =>
    unfolded.size
      ? topLevelIds.value.flatMap((id) => (unfolded.has(id) ? [id, ...(behind.get(id) ?? [])] : id))
      : topLevelIds.value,
  )
  const places = computed(() => new Map(ids.value.map((id, i) => [id, i])))
  const rows = computed(() => (changes.value ? ids.value.map((id) => groups.get(id)!) : []))
  const others = (id: string) => (changes.value ? (behind.get(id) ?? []) : []).map((other) => groups.get(other)!)
  const leadOf = (id: string) => leadIds.get(id) ?? id

  return {
    rows,
    buckets,
    groupOf,
    indexOf: (id: string) => places.value.get(id) ?? -1,
    /** How many rows unfolding has added. */
    added: computed(() => ids.value.length - topLevelIds.value.length),
    clear() {
      for (const map of [groups, behind, leadIds]) map.clear()
      topLevelIds.value = []
      buckets.value = []
    },
    append(page: Page) {
      const fresh = page.groups.flatMap((g) => {
        const [lead, ...rest] = [g, ...(page.folded?.[g.id] ?? [])].filter((one) => !groups.has(one.id))
        if (!lead) return []
        for (const one of [lead, ...rest]) groups.set(one.id, one)
        for (const one of rest) leadIds.set(one.id, lead.id)
        if (rest.length)
          behind.set(
            lead.id,
            rest.map((one) => one.id),
          )
        return lead.id
      })
      const known = new Set(buckets.value.map((b) => b.id))
      topLevelIds.value = topLevelIds.value.concat(fresh)
      buckets.value = buckets.value.concat(page.buckets?.filter((b) => !known.has(b.id)) ?? [])
      changes.value++
    },
    update(current: Group[]) {
      for (const g of current) if (groups.has(g.id)) groups.set(g.id, g)
      changes.value++
    },
    folding: reactive({
      unfolded,
      others,
      leadOf,
      inner: (id: string) => leadIds.has(id),
      toggle: (id: string) => void (unfolded.delete(id) || (behind.has(id) && unfolded.add(id))),
      reveal: (id: string) => void (leadIds.has(id) && unfolded.add(leadOf(id))),
      /** Returns the groups that an action on some rows affects: a lead includes all groups folded under it. */
      whole: (list: Group[]) => [...new Map(list.flatMap((g) => [g, ...others(g.id)]).map((g) => [g.id, g])).values()],
    }),
  }
}

/** The rows or buckets of the list. While `still` is true, no row moves: visible groups are updated in place, and new ones are only counted. */
export function useRows(still: Ref<boolean>, inSight: () => string[]) {
  const { filter, range, query } = useFilter()
  const view = useView()
  const loaded = useLoaded()
  const { rows, buckets } = loaded
  const next = ref<string>()
  const shownFor = ref('')
  const wanted = () => JSON.stringify([filter, view.query()])
  let restUntil = 0

  const head = useLoad(
    async (o) => {
      const [askedFor, began] = [wanted(), Date.now()]
      restUntil = Infinity
      try {
        return {
          ...(await unwrap(
            client.GET('/api/v1/triage/groups', {
              ...o,
              params: { query: { ...query(), ...view.query(), limit: firstPage } },
            }),
          )),
          askedFor,
        }
      } finally {
        restUntil = Date.now() + 4 * (Date.now() - began) // in an alert flood, a page keeps the node busy for at most a fifth of the time
      }
    },
    { every, watch: wanted },
  )
  const sight = useLoad(
    async (o) => {
      const id = still.value ? inSight().slice(0, 100) : []
      return id.length
        ? (await unwrap(client.GET('/api/v1/triage/groups', { ...o, params: { query: { ...range(), id } } }))).groups
        : []
    },
    { every },
  )

  function showNewest() {
    if (!head.data.value) return
    loaded.clear()
    loaded.append(head.data.value)
    next.value = head.data.value.next
    shownFor.value = head.data.value.askedFor
  }
  const empty = () => !rows.value.length && !buckets.value.length
  watch(
    [head.data, still],
    ([listing]) => (!still.value || empty() || listing?.askedFor !== shownFor.value) && showNewest(),
  )
  watch(sight.data, (groups = []) => groups.length && loaded.update(groups))

  const older = useAction()
  async function more() {
    const [after, askedFor] = [next.value, wanted()]
    if (!after || askedFor !== shownFor.value) return
    await older.run(async () => {
      const limit = Math.min(Math.max(2 * rows.value.length, firstPage), largestPage)
      const page = await unwrap(
        client.GET('/api/v1/triage/groups', { params: { query: { ...query(), ...view.query(), after, limit } } }),
      )
      if (after !== next.value || askedFor !== shownFor.value) return // the list was reloaded meanwhile
      loaded.append(page)
      next.value = page.next
    })
  }

  let timer = 0
  function arrived() {
    clearTimeout(timer)
    if (Date.now() < restUntil) timer = window.setTimeout(arrived, 100)
    else if (!session.locked) void head.refresh()
  }
  onScopeDispose(subscribeToAlerts(arrived))
  onScopeDispose(() => clearTimeout(timer))

  return {
    ...loaded,
    shownFor,
    listing: head.data,
    total: computed(() => (head.data.value?.rows ?? head.data.value?.total ?? 0) + loaded.added.value),
    busy: head.busy,
    error: computed(() => head.error.value || older.error.value),
    waiting: computed(() => {
      if (!head.data.value) return 0
      const newestFirst = view.sort === 'time' && view.order === 'desc'
      const oldest = next.value && newestFirst ? Date.parse(rows.value.at(-1)?.last ?? '') : -Infinity
      const n = groupsOf(head.data.value).filter((g) => !loaded.groupOf(g.id) && Date.parse(g.last) > oldest).length
      return n >= firstPage ? `${firstPage}+` : n
    }),
    more,
    showNewest,
    refresh: () => Promise.all([head.refresh(), sight.refresh()]),
  }
}
