import { onBeforeUnmount, type Ref } from 'vue'
import { session } from '../../session'

const maxDialogs = 50
const unsentByDialog = new Map<string, (string | undefined)[]>()

/**
 * Keeps the input of a dialog that is closed without being submitted, for the same user and until the tab is reloaded.
 * `dialog` is any JSON value that identifies the dialog. Call the returned `sent` after submitting, to keep nothing.
 */
export function keepUnsentInput(dialog: unknown, fields: Ref<string | undefined>[]) {
  const key = JSON.stringify([session.me?.name, dialog])
  const initialValues = fields.map((f) => f.value)
  const savedValues = unsentByDialog.get(key)
  savedValues?.forEach((value, i) => (fields[i]!.value = value))
  let sent = false
  onBeforeUnmount(() => {
    unsentByDialog.delete(key)
    if (sent || fields.every((f, i) => (f.value ?? '') === (initialValues[i] ?? ''))) return
    unsentByDialog.set(
      key,
      fields.map((f) => f.value),
    )
    if (unsentByDialog.size > maxDialogs) unsentByDialog.delete(unsentByDialog.keys().next().value!)
  })
  return { restored: !!savedValues, sent: () => void (sent = true) }
}
