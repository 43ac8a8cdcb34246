import { shallowRef, toValue } from 'vue'

export interface Toast {
  text: string
  undo?: () => Promise<unknown>
  /** The action was done, but may have no effect. */
  warning?: boolean
}

/** The latest toast. The frame shows it and removes it after a while. */
export const lastToast = shallowRef<Toast>()

/**
 * Reports a completed action, in the past tense. Errors are never toasts: they are shown where they occurred.
 * A text whose translation may arrive later is given as a function.
 */
export function toast(text: string | (() => string), undo?: Toast['undo'], { warning = false } = {}) {
  lastToast.value = {
    get text() {
      return toValue(text)
    },
    undo,
    warning,
  }
}
