import { onBeforeUnmount, type Ref } from 'vue'
import { session } from '../../session'

const keptMax = 50
const kept = new Map<string, (string | undefined)[]>()

/** Keeps the input of a dialog that is closed without being submitted, for the same user and until the tab is reloaded. */
export function keepUnsent(dialog: unknown, fields: Ref<string | undefined>[]) {
  const key = JSON.stringify([session.me?.name, dialog])
  const given = fields.map((f) => f.value)
  const before = kept.get(key)
  before?.forEach((value, i) => (fields[i]!.value = value))
  let sent = false
  onBeforeUnmount(() => {
    kept.delete(key)
    if (sent || fields.every((f, i) => (f.value ?? '') === (given[i] ?? ''))) return
    kept.set(
      key,
      fields.map((f) => f.value),
    )
    if (kept.size > keptMax) kept.delete(kept.keys().next().value!)
  })
  return { restored: !!before, sent: () => void (sent = true) }
}
