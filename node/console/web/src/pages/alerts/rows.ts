import { computed, onScopeDispose, reactive, ref, shallowReactive, shallowRef, watch, type Ref } from 'vue'
import { useAlertFilter } from './filter'
import type { Group } from './group'
import { useListLayout } from './list-layout'
import { client, unwrap, type Schemas } from '../../api/client'
import { subscribeToAlerts } from '../../live'
import { useAction, useLoad } from '../../load'
import { session } from '../../session'

export type Bucket = Schemas['TriageBucket']
export type Folding = ReturnType<typeof useLoadedPages>['folding']
type Page = Pick<Schemas['TriageListing'], 'groups' | 'folded' | 'buckets'>

const firstPageSize = 200
const maxPageSize = 5000
const pollIntervalMs = 3000 // milliseconds until colleagues' decisions show; new alerts do not wait for this poll

const groupsOf = (page: Page) => page.groups.flatMap((g) => [g, ...(page.folded?.[g.id] ?? [])])

/** The loaded pages. The groups of one request are folded under the first of them, the lead, and are rows only while the lead is unfolded. */
export function useLoadedPages() {
  const topLevelIds = shallowRef<string[]>([])
  const buckets = shallowRef<Bucket[]>([])
  const unfolded = shallowReactive(new Set<string>())
  // These maps are not reactive, because they may hold 100 000 entries. Every reader must also read `changes`.
  const groups = new Map<string, Group>()
  const foldedIdsByLead = new Map<string, string[]>()
  const leadIds = new Map<string, string>()
  const changes = ref(0)

  const groupOf = (id: string) => (changes.value ? groups.get(id) : undefined)
  const ids = computed(() =>
    unfolded.size
      ? topLevelIds.value.flatMap((id) => (unfolded.has(id) ? [id, ...(foldedIdsByLead.get(id) ?? [])] : id))
      : topLevelIds.value,
  )
  const indexById = computed(() => new Map(ids.value.map((id, i) => [id, i])))
  const rows = computed(() => (changes.value ? ids.value.map((id) => groups.get(id)!) : []))
  const foldedUnder = (id: string) =>
    (changes.value ? (foldedIdsByLead.get(id) ?? []) : []).map((other) => groups.get(other)!)
  const leadOf = (id: string) => leadIds.get(id) ?? id

  return {
    rows,
    buckets,
    groupOf,
    indexOf: (id: string) => indexById.value.get(id) ?? -1,
    /** How many rows unfolding has added. */
    added: computed(() => ids.value.length - topLevelIds.value.length),
    clear() {
      for (const map of [groups, foldedIdsByLead, leadIds]) map.clear()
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
          foldedIdsByLead.set(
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
      foldedUnder,
      leadOf,
      /** Reports whether a group is folded under a lead. */
      isNested: (id: string) => leadIds.has(id),
      toggle(id: string) {
        if (unfolded.has(id)) unfolded.delete(id)
        else if (foldedIdsByLead.has(id)) unfolded.add(id)
      },
      reveal(id: string) {
        if (leadIds.has(id)) unfolded.add(leadOf(id))
      },
      /** Returns the groups that an action on some rows affects: a lead includes all groups folded under it. */
      withFoldedGroups: (list: Group[]) => [
        ...new Map(list.flatMap((g) => [g, ...foldedUnder(g.id)]).map((g) => [g.id, g])).values(),
      ],
    }),
  }
}

/** The rows or buckets of the list. While `still` is true, no row moves: visible groups are updated in place, and new ones are only counted. */
export function useAlertRows(still: Ref<boolean>, visibleIds: () => string[]) {
  const { filter, range, query } = useAlertFilter()
  const view = useListLayout()
  const loaded = useLoadedPages()
  const { rows, buckets } = loaded
  const nextPageCursor = ref<string>()
  // The filter and view, as JSON, for which the shown rows were loaded.
  const shownFor = ref('')
  const currentQueryKey = () => JSON.stringify([filter, view.query()])
  let noRefreshUntil = 0

  const firstPageRequest = useLoad(
    async (o) => {
      const [askedFor, began] = [currentQueryKey(), Date.now()]
      noRefreshUntil = Infinity
      try {
        return {
          ...(await unwrap(
            client.GET('/api/v1/triage/groups', {
              ...o,
              params: { query: { ...query(), ...view.query(), limit: firstPageSize } },
            }),
          )),
          askedFor,
        }
      } finally {
        noRefreshUntil = Date.now() + 4 * (Date.now() - began) // in an alert flood, a page keeps the node busy for at most a fifth of the time
      }
    },
    { every: pollIntervalMs, watch: currentQueryKey },
  )
  const visibleRowsRequest = useLoad(
    async (o) => {
      const id = still.value ? visibleIds().slice(0, 100) : []
      return id.length
        ? (await unwrap(client.GET('/api/v1/triage/groups', { ...o, params: { query: { ...range(), id } } }))).groups
        : []
    },
    { every: pollIntervalMs },
  )

  function showNewest() {
    if (!firstPageRequest.data.value) return
    loaded.clear()
    loaded.append(firstPageRequest.data.value)
    nextPageCursor.value = firstPageRequest.data.value.next
    shownFor.value = firstPageRequest.data.value.askedFor
  }
  const isEmpty = () => !rows.value.length && !buckets.value.length
  watch([firstPageRequest.data, still], ([listing]) => {
    if (!still.value || isEmpty() || listing?.askedFor !== shownFor.value) showNewest()
  })
  watch(visibleRowsRequest.data, (groups = []) => groups.length && loaded.update(groups))

  const nextPageAction = useAction()
  async function loadNextPage() {
    const [after, askedFor] = [nextPageCursor.value, currentQueryKey()]
    if (!after || askedFor !== shownFor.value) return
    await nextPageAction.run(async () => {
      const limit = Math.min(Math.max(2 * rows.value.length, firstPageSize), maxPageSize)
      const page = await unwrap(
        client.GET('/api/v1/triage/groups', { params: { query: { ...query(), ...view.query(), after, limit } } }),
      )
      if (after !== nextPageCursor.value || askedFor !== shownFor.value) return // the list was reloaded meanwhile
      loaded.append(page)
      nextPageCursor.value = page.next
    })
  }

  let timer = 0
  function refreshAfterNewAlerts() {
    clearTimeout(timer)
    if (Date.now() < noRefreshUntil) timer = window.setTimeout(refreshAfterNewAlerts, 100)
    else if (!session.locked) void firstPageRequest.refresh()
  }
  onScopeDispose(subscribeToAlerts(refreshAfterNewAlerts))
  onScopeDispose(() => clearTimeout(timer))

  return {
    ...loaded,
    shownFor,
    listing: firstPageRequest.data,
    total: computed(
      () => (firstPageRequest.data.value?.rows ?? firstPageRequest.data.value?.total ?? 0) + loaded.added.value,
    ),
    busy: firstPageRequest.busy,
    error: computed(() => firstPageRequest.error.value || nextPageAction.error.value),
    /** The number of new groups that are not shown yet. */
    waiting: computed(() => {
      if (!firstPageRequest.data.value) return 0
      const newestFirst = view.sort === 'time' && view.order === 'desc'
      const oldest = nextPageCursor.value && newestFirst ? Date.parse(rows.value.at(-1)?.last ?? '') : -Infinity
      const n = groupsOf(firstPageRequest.data.value).filter(
        (g) => !loaded.groupOf(g.id) && Date.parse(g.last) > oldest,
      ).length
      return n >= firstPageSize ? `${firstPageSize}+` : n
    }),
    more: loadNextPage,
    showNewest,
    refresh: () => Promise.all([firstPageRequest.refresh(), visibleRowsRequest.refresh()]),
  }
}
