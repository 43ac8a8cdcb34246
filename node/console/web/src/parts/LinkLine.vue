<script setup lang="ts">
import type { LinkState } from '../tree'

/** The animation of a record that has just travelled between a place and the site above it. */
export interface Pulse {
  id: number
  place: string
  down?: boolean
}

/** The SVG line from a place up to its site, red and dashed when the link is down. Each pulse runs along it once. */
defineProps<{ d: string; state: LinkState; width: number; pulses?: Pulse[] }>()
</script>

<template>
  <g fill="none">
    <path :d="d" class="wire" :class="state" :stroke-width="width" vector-effect="non-scaling-stroke" />
    <g v-for="p in pulses" :key="p.id" class="pulse" :class="{ down: p.down }">
      <path :d="d" pathLength="100" class="tail" />
      <path :d="d" pathLength="100" class="dot" />
    </g>
  </g>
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
.pulse {
  stroke: var(--high);
  stroke-linecap: round;
  opacity: 0;
  animation: climb 900ms ease-in;
}
.down {
  stroke: var(--accent);
  animation-direction: reverse;
}
.tail {
  stroke-width: 3;
  stroke-dasharray: 0 200 16 0;
  opacity: 0.5;
}
.down .tail {
  stroke-dasharray: 16 200;
}
.dot {
  stroke-width: 8;
  stroke-dasharray: 0 216;
}
@keyframes climb {
  from {
    opacity: 1;
    stroke-dashoffset: 0;
  }
  to {
    opacity: 1;
    stroke-dashoffset: -100;
  }
}
</style>
