import { onScopeDispose, shallowReactive } from 'vue'
import { storedRef } from './stored-ref'
import { session } from './session'

export interface Binding {
  /** 'j', 'ArrowDown', 'Shift X', 'Ctrl K', or two after one another: 'g s'. */
  keys: string[]
  /** Key of the words that `?` shows for it. */
  labelKey: string
  handler: (e: KeyboardEvent) => unknown
  when?: () => boolean
}

const layers = shallowReactive(new Set<Binding[]>())

/** Keys of one character can be switched off: they get in the way of speech input (WCAG 2.1.4). */
export const singleKeyShortcutsOn = storedRef('letters', true)

/** Gives a component keys for as long as it lives. Who came last is asked first: a panel before its page, the page before the frame. */
export function useKeys(bindings: Binding[]) {
  layers.add(bindings)
  onScopeDispose(() => layers.delete(bindings))
}

/** All keys of the page, in the order in which they are asked. */
export const bindings = () => [...layers].reverse().flat()

function keyName(e: KeyboardEvent): string {
  if (e.ctrlKey || e.metaKey) return `Ctrl ${e.key.length === 1 ? e.key.toUpperCase() : e.key}`
  if (!/^[a-z]$/i.test(e.key)) return e.key
  return e.shiftKey ? `Shift ${e.key.toUpperCase()}` : e.key.toLowerCase()
}

/** Whether a key means something to what has the focus. */
function shouldIgnoreKey(e: KeyboardEvent): boolean {
  if (e.defaultPrevented || e.isComposing || e.altKey || session.locked || document.querySelector('dialog[open]')) return true
  if (e.ctrlKey || e.metaKey || e.key === 'Escape') return false
  const within = (selector: string) => e.target instanceof Element && e.target.closest(selector) !== null
  if (within('input:not([type=checkbox]), textarea, select, [contenteditable]')) return true
  if (e.key === 'Enter' || e.key === ' ') return within('a, button, summary, input')
  return e.key.length === 1 && !singleKeyShortcutsOn.value
}

const sequenceTimeoutMs = 1500 // milliseconds between the two keys of a pair
let firstKey = { name: '', at: -Infinity }

/** Does what a key stands for. The frame hands it every key. */
export function handleKey(e: KeyboardEvent) {
  if (!e.key || shouldIgnoreKey(e)) return // filling in a password sends an event without a key
  const name = e.timeStamp - firstKey.at < sequenceTimeoutMs ? `${firstKey.name} ${keyName(e)}` : keyName(e)
  const usable = bindings().filter((b) => b.when?.() ?? true)
  const begins = name.length === 1 && usable.some((b) => b.keys.some((k) => k.startsWith(`${name} `)))
  firstKey = { name, at: begins ? e.timeStamp : -Infinity }
  const found = usable.find((b) => b.keys.includes(name))
  if (!found) return
  e.preventDefault()
  found.handler(e)
}
