<script setup lang="ts">
import { Check, TriangleAlert } from '@lucide/vue'
import { onBeforeUnmount, ref, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useKeys } from '../keys'
import { useAction } from '../load'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { lastToast, toast } from '../toast'

/** Shows the last action, with an undo button. It stays for ten seconds, and for as long as the pointer is on it. */
const { t } = useI18n()
const { run, busy, error } = useAction()
const hovered = ref(false)

function dismiss() {
  lastToast.value = undefined
  hovered.value = false
}
watchEffect((cleanUp) => {
  if (!lastToast.value || hovered.value || busy.value) return
  const timer = setTimeout(dismiss, 10_000)
  cleanUp(() => clearTimeout(timer))
})
watchEffect(() => lastToast.value && (error.value = ''))
onBeforeUnmount(dismiss) // the next user must not undo this user's action

async function undo() {
  const shown = lastToast.value
  if (shown?.undo && (await run(shown.undo)) && lastToast.value === shown) toast(t('word.undone'))
}
useKeys([{ keys: ['z'], labelKey: 'keys.undo', handler: undo, when: () => !!lastToast.value?.undo }])
</script>

<template>
  <div class="toasts" role="status">
    <div v-if="lastToast" class="toast floating" @pointerenter="hovered = true" @pointerleave="hovered = false">
      <p class="spread">
        <span class="inline">
          <TriangleAlert v-if="lastToast.warning" class="icon warn" aria-hidden="true" />
          <Check v-else class="icon" aria-hidden="true" />
          {{ lastToast.text }}
        </span>
        <button v-if="lastToast.undo" class="link inline" @click="undo">
          {{ t('word.undo') }}
          <kbd aria-hidden="true">Z</kbd>
        </button>
      </p>
      <ErrorMessage :text="error" />
    </div>
  </div>
</template>

<style scoped>
.toasts {
  position: fixed;
  bottom: 24px;
  left: 50%;
  translate: -50%;
  z-index: 80;
}
.toast {
  min-width: 312px;
  padding: 10px 14px;
  animation: rise 160ms ease-out;
}
button,
.icon {
  flex: none;
}
@keyframes rise {
  from {
    opacity: 0;
    translate: 0 8px;
  }
}
@media (max-width: 700px) {
  .toasts {
    inset: auto 12px 68px;
    translate: none;
  }
  .toast {
    min-width: 0;
    overflow-wrap: anywhere;
  }
}
</style>
