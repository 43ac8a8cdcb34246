<script setup lang="ts" generic="T extends string">
/** A segmented control: one choice among a few options. */
defineProps<{ options: readonly { value: T; label: string }[]; label: string }>()
const chosen = defineModel<T>({ required: true })
</script>

<template>
  <span class="choice" role="group" :aria-label="label">
    <button
      v-for="o in options"
      :key="o.value"
      type="button"
      :aria-pressed="chosen === o.value"
      @click="chosen = o.value"
    >
      {{ o.label }}
    </button>
  </span>
</template>

<style scoped>
.choice {
  display: inline-flex;
  flex: none;
  border: 1px solid var(--line2);
  border-radius: 6px;
  background: var(--surface);
  overflow: hidden;
}
button {
  padding: 3px 11px;
  color: var(--ink2);
  white-space: nowrap;
}
button + button {
  border-left: 1px solid var(--line);
}
button:hover {
  background: var(--hover);
}
button[aria-pressed='true'] {
  background: var(--soft);
  color: var(--accent);
  font-weight: 600;
}
@media (max-width: 700px) {
  .choice {
    flex-wrap: wrap;
    max-width: 100%;
  }
  button {
    min-height: 38px;
  }
}
</style>
