<script setup lang="ts">
import type { TextRun } from './text'

/**
 * Shows text from captured traffic, and highlights the matches and the escaped invisible characters. The text is
 * untrusted, so it is only ever put into text nodes.
 */
defineProps<{ runs: TextRun[] }>()
</script>

<template>
  <template v-for="(run, i) in runs" :key="i">
    <mark v-if="run.match" :class="{ escape: run.escape }" v-text="run.text" />
    <span v-else :class="{ escape: run.escape }" v-text="run.text" />
  </template>
</template>

<style scoped>
mark {
  background: color-mix(in srgb, var(--high) 18%, var(--surface));
  box-shadow: 0 1px var(--high);
  color: var(--high-text);
}
.escape {
  outline: 1px dotted var(--edge);
  outline-offset: -1px;
}
</style>
