import { computed, nextTick, ref, watch } from 'vue'
import { useParam } from './url-state'
import { useKeys } from './keys'

/** Returns the offset of a list. It is reset to 0 when the filter changes. */
export function useOffset(filter: () => unknown) {
  const offset = ref(0)
  watch(
    computed(() => JSON.stringify(filter())),
    () => (offset.value = 0),
  )
  return offset
}

/** Registers the shortcuts of a list with a detail panel, and keeps the selected row in view. */
export function useListKeys(move: (by: number) => unknown, close: () => unknown) {
  async function step(by: number) {
    move(by)
    await nextTick()
    document.querySelector('tr[aria-selected=true]')?.scrollIntoView({ block: 'nearest' })
  }
  useKeys([
    { keys: ['j', 'ArrowDown'], labelKey: 'keys.next', handler: () => step(1) },
    { keys: ['k', 'ArrowUp'], labelKey: 'keys.previous', handler: () => step(-1) },
    { keys: ['Escape'], labelKey: 'word.close', handler: () => close() },
  ])
}

/** Binds the row whose panel is open to a query parameter, which the list's shortcuts change. */
export function useSelectedRow(name: string, ids: () => string[] | undefined) {
  const selected = useParam(name)
  function move(by: number) {
    const all = ids() ?? []
    selected.value = all[all.indexOf(selected.value) + by] ?? selected.value
  }
  useListKeys(move, () => (selected.value = ''))
  return selected
}
