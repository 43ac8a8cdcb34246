<script setup lang="ts">
import { computed } from 'vue'
import { formatCertainty, formatHostState, isClosed, type Certainty, type HostState } from '../compromised'

/**
 * A badge that shows how certain it is that a host is compromised. A host is closed once it has been cleaned or marked
 * as a false positive. The badge then shows that state instead, without colour.
 */
const { certainty, state = 'open' } = defineProps<{ certainty: Certainty; state?: HostState }>()
const closed = computed(() => isClosed({ state }))
</script>

<template>
  <span class="certainty" :class="!closed && certainty">
    {{ closed ? formatHostState(state) : formatCertainty(certainty) }}
  </span>
</template>

<style scoped>
.certainty {
  display: inline-block;
  flex: none;
  padding: 0 7px;
  border: 1px solid var(--line2);
  border-radius: 4px;
  color: var(--ink2);
  font-size: 12px;
  font-weight: 600;
  line-height: 20px;
  white-space: nowrap;
}
.compromised {
  border-color: var(--critical-fill);
  background: var(--critical-fill);
  color: #fff;
}
.highly_suspect {
  border-color: var(--high);
  background: color-mix(in srgb, var(--high) 10%, var(--surface));
  color: var(--high-text);
}
</style>
