import { onScopeDispose, shallowRef } from 'vue'
import type { Slot } from './completion'
import { client, unwrap } from '../../api/client'

/** A key that is held down must not use up the user's rate of requests. */
const typingPauseMs = 80

/** Asks the node which part of the query in an input is being typed. `slot` is undefined while nothing is completed. */
export function useTypedSlot(input: () => HTMLInputElement) {
  const slot = shallowRef<Slot>()
  /** Counts the changes, so that an answer about an earlier text is dropped. */
  let version = 0
  let pending = Promise.resolve()

  async function load(evenIfEmpty: boolean) {
    const asked = ++version
    await new Promise((resolve) => setTimeout(resolve, typingPauseMs))
    if (asked !== version) return
    const { value, selectionStart } = input()
    const body = { before: value.slice(0, selectionStart ?? 0), after: value.slice(selectionStart ?? 0) }
    // Without an answer there are no suggestions, and the search itself reports the cause.
    const answer = await unwrap(client.POST('/api/v1/query/completion', { body })).catch(() => undefined)
    const found = answer?.slot
    if (asked === version) slot.value = evenIfEmpty || found?.field || found?.prefix ? found : undefined
  }
  function update(evenIfEmpty = false) {
    pending = load(evenIfEmpty)
  }
  function close() {
    version++
    slot.value = undefined
  }
  /** Waits until `slot` belongs to the present text. */
  async function settle() {
    for (let awaited; awaited !== pending;) {
      awaited = pending
      await awaited
    }
  }
  onScopeDispose(close)
  return { slot, update, close, settle }
}
