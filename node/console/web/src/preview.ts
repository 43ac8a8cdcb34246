import { computed, onScopeDispose, shallowRef, watch } from 'vue'

/** The field for a heading of a file; an empty one leaves the column out. It holds only what the user has corrected. */
export type Mapping = Record<string, string>

export interface Preview<Request, Answer> {
  columns: Mapping
  /** The last answer. It stays while the next is awaited or fails, so that a wrong mapping can be corrected. */
  readonly answer?: Answer
  /** The present request, once it has been previewed. Nothing else may be stored. */
  readonly checked?: Request
  readonly error?: unknown
  readonly busy: boolean
  /** Asks again after a failure. */
  retry(): void
}

/**
 * Previews an import, and again whenever its options or its mapping change. No options means no import: the answer and the mapping are forgotten.
 * Calls go one at a time, because each carries the whole file.
 */
export function usePreview<Options extends object, Answer>(
  options: () => Options | undefined,
  ask: (request: Options & { columns?: Mapping }) => Promise<Answer>,
): Preview<Options & { columns?: Mapping }, Answer> {
  const columns = shallowRef<Mapping>({})
  const wanted = computed(() => {
    const o = options()
    return o && { ...o, columns: Object.keys(columns.value).length ? columns.value : undefined }
  })
  const answer = shallowRef<Answer>()
  const settled = shallowRef<{ request: object; error?: unknown }>()
  const present = computed(() => (settled.value?.request === wanted.value ? settled.value : undefined))
  let asking = false
  let ended = false

  async function catchUp() {
    if (asking) return
    asking = true
    while (!ended && wanted.value && !present.value) {
      const request = wanted.value
      const [result] = await Promise.allSettled([ask(request)])
      if (request !== wanted.value) continue
      if (result.status === 'fulfilled') answer.value = result.value
      settled.value = { request, error: result.status === 'rejected' ? result.reason : undefined }
    }
    asking = false
  }
  function changed() {
    if (wanted.value) return catchUp()
    answer.value = undefined
    columns.value = {}
  }
  watch(wanted, changed, { immediate: true })
  onScopeDispose(() => (ended = true))

  return {
    get columns() {
      return columns.value
    },
    set columns(to) {
      columns.value = to
    },
    get answer() {
      return answer.value
    },
    get checked() {
      return present.value && !present.value.error ? wanted.value : undefined
    },
    get error() {
      return present.value?.error
    },
    get busy() {
      return !!wanted.value && !present.value
    },
    retry() {
      settled.value = undefined
      void catchUp()
    },
  }
}
