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
 * Keeps the answer to a question: asked at once, when what is watched changes, and `every` milliseconds after each answer.
 * Only the newest question is answered; the last answer stays while the next one fails.
 */
export function useLoad<T>(request: (o: CallOptions) => Promise<T>, options: { every?: number; watch?: () => unknown } = {}) {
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
  onScopeDispose(cancel)
  return { data, rawError, error: computed(() => (rawError.value ? describeError(rawError.value) : '')), busy, reload, refresh: () => load(true), cancel }
}

/** Something that a person does: once at a time, and with its error kept for the place where it arose. */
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

/** Hands the person a file. */
export function download(name: string, content: Blob) {
  const href = URL.createObjectURL(content)
  Object.assign(document.createElement('a'), { href, download: name }).click()
  URL.revokeObjectURL(href)
}

/** A file that the person has chosen, as the API takes it. */
export const readAsBase64 = (file: File) =>
  new Promise<string>((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '')
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(file)
  })
