<script setup lang="ts">
import { CircleAlert } from '@lucide/vue'

/** An inline error message. It renders nothing for an empty text. */
defineProps<{ text: string }>()
</script>

<template>
  <p v-if="text" class="trouble" role="alert">
    <CircleAlert class="icon" aria-hidden="true" />
    {{ text }}
  </p>
</template>

<style scoped>
.trouble {
  display: flex;
  gap: 8px;
  align-items: flex-start;
  color: var(--critical-text);
  margin: 8px 0;
}
.icon {
  margin-top: 2px;
}
</style>
