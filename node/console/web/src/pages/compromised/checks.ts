import { onScopeDispose, ref } from 'vue'
import { backgroundHeaders, client, language, unwrap, type Schemas } from '../../api/client'
import { uploadFile } from '../../api/upload'
import type { CallOptions } from '../../load'
import { toBeijingTime } from '../../words/format'

export type CheckAnswer = Schemas['CheckAnswer']
export type KeptCheck = Schemas['KeptCheck']
/** A host's ID, an incident's number, or both. */
export type CheckTarget = { host?: string; incident?: string }

const route = '/api/v1/check-upload'
const progressIntervalMs = 1000

export const reportLanguage = () => (language().startsWith('zh') ? 'zh' : 'en')

/** Logs may be years old, so the date is always shown. */
export const formatLogTime = (at?: string) =>
  at && Date.parse(at) > 0 ? toBeijingTime(at).slice(0, 19).replace('T', ' ') : '-'

export const checkLink = (query: CheckTarget & { id?: string }) => ({ path: '/compromised/check', query })

export const loadKeptChecks = (call: CallOptions, query: CheckTarget = {}) =>
  unwrap(client.GET('/api/v1/compromised/checks', { ...call, params: { query } }))

/** Uploads a file to be checked. `fraction` is the progress of the current `phase`. */
export function useCheckUpload() {
  const phase = ref<'uploading' | 'running'>('uploading')
  const fraction = ref(0)
  let controller = new AbortController()
  const cancel = () => controller.abort()
  onScopeDispose(cancel)

  function noteSent(part: number) {
    phase.value = part < 1 ? 'uploading' : 'running'
    fraction.value = part < 1 ? part : 0
  }
  async function pollProgress() {
    if (phase.value !== 'running') return
    // The upload itself reports a node that cannot be reached.
    const progress = await unwrap(client.GET(route, { headers: backgroundHeaders })).catch(() => undefined)
    if (progress?.running) fraction.value = progress.percent / 100
  }

  /** Returns the result, or nothing if the check was cancelled. */
  async function check(file: File): Promise<CheckAnswer | undefined> {
    const { signal } = (controller = new AbortController())
    noteSent(0)
    const timer = window.setInterval(pollProgress, progressIntervalMs)
    try {
      // A browser that is refused during an upload may never read why, so the node is asked first.
      await unwrap(client.GET(route, { signal, params: { query: { bytes: file.size } } }))
      const query = { name: file.name, modified: new Date(file.lastModified).toISOString(), lang: reportLanguage() }
      return (await unwrap(uploadFile(route, query, file, signal, noteSent))) as CheckAnswer
    } catch (e) {
      if (signal.aborted) return undefined
      throw e
    } finally {
      clearInterval(timer)
    }
  }
  return { check, cancel, phase, fraction }
}
