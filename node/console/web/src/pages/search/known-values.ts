import { computed, onScopeDispose, ref, watch } from 'vue'
import type { Slot } from './completion'
import { buildContainsCondition } from './query-syntax'
import { runQuery, type SearchState } from './search'
import { useLoad, type CallOptions } from '../../load'

const maxValues = 100
/** The node counts the values of all records for at most this long a time. */
const maxRangeMs = 7 * 86_400_000
const timeoutNs = 3e9
/** A search of logs is audited, so none is sent for each key. */
const typingPauseMs = 300
/** The values of these fields hardly repeat. */
const uniqueFields = ['_time', '@timestamp', '_msg', 'message', 'event.original', 'event.id', 'event.sequence']

/**
 * Loads the most frequent values of the field whose value is being typed. They come from an ordinary search in the
 * page's store, sites and time range, so the user's rights and the sites' masking apply.
 */
export function useKnownValues(search: SearchState, slot: () => Slot | undefined) {
  const field = computed(() => (uniqueFields.includes(slot()?.field ?? '') ? undefined : slot()?.field))
  const subject = computed(() => field.value && JSON.stringify([field.value, search.lastRequest]))

  async function loadValues(contained: string, o: CallOptions) {
    const { store, scope, since = '', until = '' } = search.lastRequest ?? {}
    const asked = subject.value
    if (!field.value || !until) return undefined
    const body = {
      expr: contained ? buildContainsCondition(field.value, contained) : '*',
      top: field.value,
      limit: maxValues,
      store,
      scope,
      since: new Date(Math.max(Date.parse(since), Date.parse(until) - maxRangeMs)).toISOString(),
      until,
      deadline_ns: timeoutNs,
    }
    const { top = [] } = await runQuery(body, o)
    return { subject: asked, values: top.map((v) => v.value) }
  }
  const valuesOf = (loaded?: { subject?: string; values: string[] }) =>
    loaded && loaded.subject === subject.value ? loaded.values : []

  const frequent = useLoad((o) => loadValues('', o), { watch: () => subject.value })

  // If the field has more values than were loaded, the node looks for those that contain the typed text.
  const wantedText = computed(() => (valuesOf(frequent.data.value).length >= maxValues && slot()?.prefix) || '')
  const askedText = ref('')
  let timer = 0
  watch(wantedText, (text) => {
    clearTimeout(timer)
    timer = window.setTimeout(() => (askedText.value = text), typingPauseMs)
  })
  onScopeDispose(() => clearTimeout(timer))
  const narrowed = useLoad(async (o) => (askedText.value ? loadValues(askedText.value, o) : undefined), {
    watch: () => askedText.value,
  })

  return computed(() => [...valuesOf(frequent.data.value), ...valuesOf(narrowed.data.value)])
}
