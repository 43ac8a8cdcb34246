import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { quiet } from './api/client'
import { session } from './session'
import { why } from './words/say'

/** To be spread into the options of a call. */
export type CallOptions = {
  signal: AbortSignal
  headers: Record<string, string>
}

/**
 * Keeps the answer to a question: asked at once, when what is watched changes, and `every` milliseconds after each answer.
 * Only the newest question is answered; the last answer stays while the next one fails.
 */
export function useLoad<T>(ask: (o: CallOptions) => Promise<T>, when: { every?: number; watch?: () => unknown } = {}) {
  const data = shallowRef<T>()
  const rawError = shallowRef<unknown>()
  const busy = ref(false)
  let asking: AbortController | undefined
  let timer = 0

  function cancel() {
    clearTimeout(timer)
    asking?.abort()
    busy.value = false
  }
  async function load(byItself: boolean) {
    cancel()
    const { signal } = (asking = new AbortController())
    busy.value = !byItself
    const [answer] = await Promise.allSettled([ask({ signal, headers: byItself ? quiet : {} })])
    if (signal.aborted) return
    if (answer.status === 'fulfilled') data.value = answer.value
    rawError.value = answer.status === 'rejected' ? answer.reason : undefined
    busy.value = false
    later()
  }
  function later() {
    if (when.every) timer = window.setTimeout(() => (session.locked ? later() : load(true)), when.every)
  }
  const reload = () => load(false)

  watch(() => JSON.stringify(when.watch?.()), reload, { immediate: true })
  onScopeDispose(cancel)
  return { data, rawError, error: computed(() => (rawError.value ? why(rawError.value) : '')), busy, reload, refresh: () => load(true), cancel }
}

/** Something that a person does: once at a time, and with its error kept for the place where it arose. */
export function useAction() {
  const busy = ref(false)
  const error = ref('')
  async function run(does: () => Promise<unknown>): Promise<boolean> {
    if (busy.value) return false
    busy.value = true
    error.value = ''
    try {
      await does()
      return true
    } catch (e) {
      error.value = why(e)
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
export const base64 = (file: File) =>
  new Promise<string>((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '')
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(file)
  })
