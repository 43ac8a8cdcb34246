import { computed, reactive } from 'vue'

interface Field {
  name: string
  value: string
  version?: number
  merged?: boolean
}
type Send = (edit: { fields: Record<string, string>; seen: Record<string, number> }) => Promise<Field[]>

/**
 * One user's view of a form: the stored values, overlaid with unsaved edits. Each edit names the version that it started from, so that the node can keep
 * both texts when another user has written meanwhile.
 */
export function createDraft(fields: () => Field[], send: Send) {
  const unsaved = reactive(new Map<string, { value: string; seen: number }>())
  let saving = Promise.resolve()

  function type(name: string, value: string) {
    unsaved.set(name, { value, seen: unsaved.get(name)?.seen ?? fields().find((f) => f.name === name)?.version ?? 0 })
  }

  async function flush() {
    const sent = new Map(unsaved)
    if (!sent.size) return
    const stored = await send({
      fields: Object.fromEntries([...sent].map(([name, e]) => [name, e.value])),
      seen: Object.fromEntries([...sent].map(([name, e]) => [name, e.seen])),
    })
    for (const f of stored.filter((f) => sent.has(f.name))) {
      const typed = unsaved.get(f.name)!
      if (typed.value === sent.get(f.name)!.value) unsaved.delete(f.name)
      else if (!f.merged) typed.seen = f.version ?? 0 // the user has not seen a merged text yet
    }
  }

  return {
    values: computed(() => Object.fromEntries(fields().map((f) => [f.name, unsaved.get(f.name)?.value ?? f.value]))),
    dirty: computed(() => unsaved.size > 0),
    type,
    /** Sends unsaved edits, after any save in progress. */
    save: () => (saving = saving.then(flush, flush)),
  }
}
