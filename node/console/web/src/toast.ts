import { shallowRef } from 'vue'

export interface Toast {
  text: string
  undo?: () => Promise<unknown>
  /** It was done, but may have no effect. */
  warning?: boolean
}

/** What was done last. The frame shows it, and takes it away after a while. */
export const lastToast = shallowRef<Toast>()

/** Says what was done, in the past tense. Errors are never toasts: they stand where they arose. */
export function toast(text: string, undo?: Toast['undo'], { warning = false } = {}) {
  lastToast.value = { text, undo, warning }
}
