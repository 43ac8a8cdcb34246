<script setup lang="ts">
/** A bar for a fraction from 0 to 1. It is hidden from assistive technology, so the caller shows the number as text. */
const { tone = 'low' } = defineProps<{ fraction: number; tone?: 'low' | 'medium' | 'high' | 'critical' | 'accent' }>()
</script>

<template>
  <span class="meter" aria-hidden="true">
    <i v-if="fraction > 0" :style="{ width: `${100 * Math.min(1, fraction)}%`, background: `var(--${tone})` }" />
  </span>
</template>

<style scoped>
.meter {
  display: block;
  height: 4px;
  border-radius: 4px;
  background: var(--line);
}
i {
  display: block;
  min-width: 5px; /* one critical alert among thousands must show */
  height: 100%;
  border-radius: inherit;
}
</style>
