<script setup lang="ts">
import { useId } from 'vue'
import { drawArc, type SpreadLink } from './spread'

/** Draws the links of an intrusion over its parent element: an arrow for an attack, dashes for a shared trace. */
defineProps<{ links: SpreadLink[]; gap: number; maxRise: number }>()
const arrowId = useId()
</script>

<template>
  <svg class="arcs" aria-hidden="true">
    <marker :id="arrowId" markerWidth="5" markerHeight="5" refX="4" refY="2.5" orient="auto">
      <path d="M0 0L5 2.5L0 5z" fill="var(--critical)" />
    </marker>
    <path
      v-for="(link, i) in links"
      :key="i"
      class="arc"
      :class="{ shared: !link.isAttack }"
      :d="drawArc(link, gap, maxRise)"
      :marker-end="link.isAttack ? `url(#${arrowId})` : undefined"
    />
  </svg>
</template>

<style scoped>
.arcs {
  position: absolute;
  inset: 0;
  width: 100%;
  height: 100%;
  overflow: visible;
  pointer-events: none;
}
.arc {
  fill: none;
  stroke: var(--critical);
  stroke-width: 2;
}
.shared {
  stroke: var(--ink2);
  stroke-dasharray: 4 4;
  stroke-width: 1.5;
}
</style>
