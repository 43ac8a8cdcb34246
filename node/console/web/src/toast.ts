import { shallowRef } from 'vue'

export interface Toast {
  text: string
  undo?: () => Promise<unknown>
  /** The action was done, but may have no effect. */
  warning?: boolean
}

/** The latest toast. The frame shows it and removes it after a while. */
export const lastToast = shallowRef<Toast>()

/** Reports a completed action, in the past tense. Errors are never toasts: they are shown where they occurred. */
export function toast(text: string, undo?: Toast['undo'], { warning = false } = {}) {
  lastToast.value = { text, undo, warning }
}
