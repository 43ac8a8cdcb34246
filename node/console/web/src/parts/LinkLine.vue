<script setup lang="ts">
import type { LinkState } from '../tree'

/**
 * An SVG line in a diagram, from a child site or a network zone up to its site. It is red and dashed when the link is
 * down. The state 'behind' means that the link has a backlog of records, and 'none' that its state is not known.
 */
defineProps<{ d: string; state: LinkState; width: number }>()
</script>

<template>
  <path :d="d" class="wire" :class="state" fill="none" :stroke-width="width" vector-effect="non-scaling-stroke" />
</template>

<style scoped>
.wire {
  stroke: var(--low);
  transition: stroke 200ms;
}
.behind {
  stroke: var(--medium);
  stroke-width: 2;
}
.offline {
  stroke: var(--critical);
  stroke-width: 1.6;
  stroke-dasharray: 3 4;
}
.none {
  stroke: var(--line2);
  stroke-dasharray: 1 4;
}
</style>
