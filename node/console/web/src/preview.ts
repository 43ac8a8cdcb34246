import { computed, onScopeDispose, shallowRef, watch } from 'vue'

/** Maps a column heading of a file to a field; an empty field omits the column. It holds only the user's corrections. */
export type Mapping = Record<string, string>

export interface Preview<Request, Answer> {
  columns: Mapping
  /**
   * The last response. It is kept while the next request is pending or fails, so that a wrong mapping can be corrected.
   */
  readonly answer?: Answer
  /** The current request, once its preview has succeeded. Only this request may be submitted as the real import. */
  readonly checked?: Request
  readonly error?: unknown
  readonly busy: boolean
  /** Repeats the request after a failure. */
  retry(): void
}

/**
 * Previews the import of a file, and repeats the preview whenever the options or the mapping change. Undefined options
 * mean no import, and clear the response and the mapping. Requests are sent one at a time, because each carries the
 * whole file.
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
  /** The last request that has finished, with its error. It is the current result only until the request changes. */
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
