import { onScopeDispose, shallowReactive } from 'vue'
import { storedRef } from './stored-ref'
import { session } from './session'

export interface Binding {
  /** 'j', 'ArrowDown', 'Shift X', 'Ctrl K', or a sequence of two keys: 'g s'. */
  keys: string[]
  /** The translation key of the label in the `?` list. */
  labelKey: string
  handler: (e: KeyboardEvent) => unknown
  when?: () => boolean
}

/** The shortcuts of each mounted component, in order of registration. */
const layers = shallowReactive(new Set<Binding[]>())

/** Single-character shortcuts can be switched off, because they interfere with speech input (WCAG 2.1.4). */
export const singleKeyShortcutsOn = storedRef('letters', true)

/**
 * Registers shortcuts until the component is unmounted. The latest take precedence: a panel over its page, and the page
 * over the application's outer frame.
 */
export function useKeys(bindings: Binding[]) {
  layers.add(bindings)
  onScopeDispose(() => layers.delete(bindings))
}

/** Returns all shortcuts of the page, in order of precedence. */
export const bindings = () => [...layers].reverse().flat()

function keyName(e: KeyboardEvent): string {
  if (e.ctrlKey || e.metaKey) return `Ctrl ${e.key.length === 1 ? e.key.toUpperCase() : e.key}`
  if (!/^[a-z]$/i.test(e.key)) return e.key
  return e.shiftKey ? `Shift ${e.key.toUpperCase()}` : e.key.toLowerCase()
}

/** Reports whether a key press must not trigger a shortcut, for example because the focused element uses it. */
function shouldIgnoreKey(e: KeyboardEvent): boolean {
  if (e.defaultPrevented || e.isComposing || e.altKey || session.locked || document.querySelector('dialog[open]'))
    return true
  if (e.ctrlKey || e.metaKey || e.key === 'Escape') return false
  const within = (selector: string) => e.target instanceof Element && e.target.closest(selector) !== null
  if (within('input:not([type=checkbox]), textarea, select, [contenteditable]')) return true
  if (e.key === 'Enter' || e.key === ' ') return within('a, button, summary, input')
  return e.key.length === 1 && !singleKeyShortcutsOn.value
}

const sequenceTimeoutMs = 1500 // between the two keys of a sequence
/** The previous key press. `at` is -Infinity unless that key begins a sequence. */
let firstKey = { name: '', at: -Infinity }

/** Runs the shortcut for a key press. The frame calls it for every key. */
export function handleKey(e: KeyboardEvent) {
  if (!e.key || shouldIgnoreKey(e)) return // password autofill sends an event without a key
  const name = e.timeStamp - firstKey.at < sequenceTimeoutMs ? `${firstKey.name} ${keyName(e)}` : keyName(e)
  const usable = bindings().filter((b) => b.when?.() ?? true)
  const startsSequence = name.length === 1 && usable.some((b) => b.keys.some((k) => k.startsWith(`${name} `)))
  firstKey = { name, at: startsSequence ? e.timeStamp : -Infinity }
  const found = usable.find((b) => b.keys.includes(name))
  if (!found) return
  e.preventDefault()
  found.handler(e)
}
