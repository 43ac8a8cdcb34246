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
  send: (request: Options & { columns?: Mapping }) => Promise<Answer>,
): Preview<Options & { columns?: Mapping }, Answer> {
  const columns = shallowRef<Mapping>({})
  const currentRequest = computed(() => {
    const o = options()
    return o && { ...o, columns: Object.keys(columns.value).length ? columns.value : undefined }
  })
  const answer = shallowRef<Answer>()
  const settled = shallowRef<{ request: object; error?: unknown }>()
  const currentResult = computed(() => (settled.value?.request === currentRequest.value ? settled.value : undefined))
  let inFlight = false
  let disposed = false

  async function runPreviews() {
    if (inFlight) return
    inFlight = true
    while (!disposed && currentRequest.value && !currentResult.value) {
      const request = currentRequest.value
      const [result] = await Promise.allSettled([send(request)])
      if (request !== currentRequest.value) continue
      if (result.status === 'fulfilled') answer.value = result.value
      settled.value = { request, error: result.status === 'rejected' ? result.reason : undefined }
    }
    inFlight = false
  }
  function onRequestChange() {
    if (currentRequest.value) return runPreviews()
    answer.value = undefined
    columns.value = {}
  }
  watch(currentRequest, onRequestChange, { immediate: true })
  onScopeDispose(() => (disposed = true))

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
      return currentResult.value && !currentResult.value.error ? currentRequest.value : undefined
    },
    get error() {
      return currentResult.value?.error
    },
    get busy() {
      return !!currentRequest.value && !currentResult.value
    },
    retry() {
      settled.value = undefined
      void runPreviews()
    },
  }
}
