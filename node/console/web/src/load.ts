import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { backgroundHeaders } from './api/client'
import { session } from './session'
import { describeError } from './words/format'

/** To be spread into the options of a call. */
export type CallOptions = {
  signal: AbortSignal
  headers: Record<string, string>
}

/**
 * Loads data immediately, whenever the `watch` value changes, and `every` milliseconds after each response. Only the
 * latest request updates the result, and a failed request keeps the previous data. `error` is the translated text of
 * `rawError`.
 *
 * Periodic loads and `refresh` run in the background: unlike `reload`, they do not set `busy` and do not count as
 * session activity. Periodic loads are skipped while the session is locked, and unlocking repeats a failed load.
 */
export function useLoad<T>(
  request: (o: CallOptions) => Promise<T>,
  options: { every?: number; watch?: () => unknown } = {},
) {
  const data = shallowRef<T>()
  const rawError = shallowRef<unknown>()
  const busy = ref(false)
  let controller: AbortController | undefined
  let timer = 0

  function cancel() {
    clearTimeout(timer)
    controller?.abort()
    busy.value = false
  }
  async function load(inBackground: boolean) {
    cancel()
    const { signal } = (controller = new AbortController())
    busy.value = !inBackground
    const [result] = await Promise.allSettled([request({ signal, headers: inBackground ? backgroundHeaders : {} })])
    if (signal.aborted) return
    if (result.status === 'fulfilled') data.value = result.value
    rawError.value = result.status === 'rejected' ? result.reason : undefined
    busy.value = false
    scheduleNext()
  }
  function scheduleNext() {
    if (options.every) timer = window.setTimeout(() => (session.locked ? scheduleNext() : load(true)), options.every)
  }
  const reload = () => load(false)

  watch(() => JSON.stringify(options.watch?.()), reload, { immediate: true })
  watch(
    () => session.locked,
    (isLocked) => {
      if (!isLocked && rawError.value) reload()
    },
  )
  onScopeDispose(cancel)
  return {
    data,
    rawError,
    error: computed(() => (rawError.value ? describeError(rawError.value) : '')),
    busy,
    reload,
    refresh: () => load(true),
    cancel,
  }
}

/** Runs a user action, one at a time, and keeps its error text so that it can be shown next to the action. */
export function useAction() {
  const busy = ref(false)
  const error = ref('')
  async function run(action: () => Promise<unknown>): Promise<boolean> {
    if (busy.value) return false
    busy.value = true
    error.value = ''
    try {
      await action()
      return true
    } catch (e) {
      error.value = describeError(e)
      return false
    } finally {
      busy.value = false
    }
  }
  return { run, busy, error }
}

/** Saves `content` as a downloaded file. */
export function download(name: string, content: Blob) {
  const href = URL.createObjectURL(content)
  Object.assign(document.createElement('a'), { href, download: name }).click()
  URL.revokeObjectURL(href)
}

/** Reads a file as Base64, the form in which the API takes it. */
export const readAsBase64 = (file: File) =>
  new Promise<string>((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '')
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(file)
  })
