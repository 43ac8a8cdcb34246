import { computed, nextTick, ref, watch } from 'vue'
import { useParam } from './address'
import { useKeys } from './keys'

/** The offset of a list, which goes back to the top when its filter changes. */
export function useOffset(filter: () => unknown) {
  const offset = ref(0)
  watch(
    computed(() => JSON.stringify(filter())),
    () => (offset.value = 0),
  )
  return offset
}

/** The keys of a list that has a panel. The chosen row stays in sight. */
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

/** Which row has its panel open, as a value of the address that the keys change. */
export function useSelectedRow(name: string, ids: () => string[] | undefined) {
  const selected = useParam(name)
  const move = (by: number, all = ids() ?? []) => (selected.value = all[all.indexOf(selected.value) + by] ?? selected.value)
  useListKeys(move, () => (selected.value = ''))
  return selected
}
