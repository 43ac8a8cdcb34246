import { computed, reactive } from 'vue'

interface Field {
  name: string
  value: string
  version?: number
  /** Two users edited the field at once, and its value holds both texts. */
  merged?: boolean
}
/** Saves edits and returns the stored fields. `seen` holds the version of each field that its edit started from. */
type Send = (edit: { fields: Record<string, string>; seen: Record<string, number> }) => Promise<Field[]>

/**
 * Creates one user's draft of a shared form: the stored values, overlaid with unsaved edits. Each edit records the
 * version of the field that it started from (`seen`). If another user has saved a newer version meanwhile, the node
 * keeps both texts.
 */
export function createDraft(fields: () => Field[], send: Send) {
  const unsaved = reactive(new Map<string, { value: string; seen: number }>())
  let saving = Promise.resolve()

  function recordEdit(name: string, value: string) {
    const seen = unsaved.get(name)?.seen ?? fields().find((f) => f.name === name)?.version ?? 0
    unsaved.set(name, { value, seen })
  }

  async function flush() {
    const sent = new Map(unsaved)
    if (!sent.size) return
    const stored = await send({
      fields: Object.fromEntries([...sent].map(([name, e]) => [name, e.value])),
      seen: Object.fromEntries([...sent].map(([name, e]) => [name, e.seen])),
    })
    for (const field of stored.filter((f) => sent.has(f.name))) {
      const edit = unsaved.get(field.name)!
      const typedDuringSave = edit.value !== sent.get(field.name)!.value
      if (!typedDuringSave) unsaved.delete(field.name)
      // The edit now builds on the saved version, unless that version holds merged text that the user has not seen.
      else if (!field.merged) edit.seen = field.version ?? 0
    }
  }

  return {
    values: computed(() => Object.fromEntries(fields().map((f) => [f.name, unsaved.get(f.name)?.value ?? f.value]))),
    dirty: computed(() => unsaved.size > 0),
    /** Records the text that the user has typed into a field. */
    type: recordEdit,
    /** Sends unsaved edits, after any save in progress. */
    save: () => (saving = saving.then(flush, flush)),
  }
}
