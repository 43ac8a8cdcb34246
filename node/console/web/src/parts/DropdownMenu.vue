<script setup lang="ts">
import { onBeforeUnmount, ref } from 'vue'

/** A button with a dropdown. It closes when a link or button in it is chosen, on Escape, and when the focus or a click goes elsewhere. */
defineOptions({ inheritAttrs: false })
defineProps<{ label?: string; alignLeft?: boolean }>()
const open = ref(false)
const root = ref<HTMLElement>()
const button = ref<HTMLElement>()

function close() {
  open.value = false
  button.value?.focus()
}
function closeOnChoice(e: Event) {
  if ((e.target as Element).closest('a, button:not([type=submit])')) close()
}
function closeOnEscape(e: Event) {
  if (!open.value) return
  // Keep this key press from also triggering a shortcut of the page.
  e.preventDefault()
  close()
}
function closeIfOutside(e: Event) {
  if (!root.value?.contains(e.target as Node)) open.value = false
}
for (const event of ['pointerdown', 'focusin']) {
  document.addEventListener(event, closeIfOutside)
  onBeforeUnmount(() => document.removeEventListener(event, closeIfOutside))
}
</script>

<template>
  <div ref="root" class="menu" @keydown.esc="closeOnEscape">
    <button
      ref="button"
      type="button"
      v-bind="$attrs"
      :aria-label="label"
      :title="label"
      :aria-expanded="open"
      @click="open = !open"
    >
      <slot name="button" />
    </button>
    <div v-if="open" class="items floating" :class="{ left: alignLeft }" @click="closeOnChoice">
      <slot :close="close" />
    </div>
  </div>
</template>

<style scoped>
.menu {
  position: relative;
  display: inline-flex;
}
.menu > button {
  min-width: 24px;
  min-height: 24px;
}
.items {
  position: absolute;
  top: calc(100% + 6px);
  right: 0;
  z-index: 50;
  width: max-content;
  min-width: 180px;
  max-width: 420px;
  max-height: 70vh;
  padding: 6px;
  overflow: auto;
}
.left {
  right: auto;
  left: 0;
}
.items > :deep(:is(a, button, label, p)) {
  display: flex;
  align-items: center;
  gap: 8px;
  width: 100%;
  min-height: 30px;
  margin: 0;
  padding: 0 10px;
  border-radius: 6px;
  text-align: left;
}
.items > :deep(:is(a, label)) {
  color: var(--ink);
  text-decoration: none;
}
.items > :deep(:is(a, button, label):hover) {
  background: var(--hover);
}
.items > :deep([aria-pressed='true']) {
  color: var(--accent);
  font-weight: 600;
}
.items > :deep(hr) {
  margin: 6px -6px;
  border: 0;
  border-top: 1px solid var(--line);
}
@media (max-width: 700px) {
  .menu > button {
    min-width: 40px;
    min-height: 40px;
  }
  /* A sheet above the bottom bar. Next to its button it would overflow the screen. */
  .items {
    position: fixed;
    inset: auto 8px 64px;
    width: auto;
    max-width: none;
    white-space: normal;
  }
  .items > :deep(:is(a, button, label, p)) {
    min-height: 44px;
  }
}
</style>
