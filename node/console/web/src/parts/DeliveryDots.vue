<script setup lang="ts">
/**
 * Shows the delivery of a record up the tree of sites, with one dot for each of `tiers` sites. The first `reached` dots
 * are filled, because those sites have stored the record. `took` is the delivery time as text.
 */
defineProps<{ tiers: number; reached: number; took?: string }>()

const dotSpacing = 13
/** Returns the horizontal centre of the n-th dot, counted from 1. */
const dotX = (n: number) => (n - 1) * dotSpacing + 4
</script>

<template>
  <span class="road">
    <svg :width="dotX(tiers) + 4" height="8" aria-hidden="true">
      <line
        v-for="n in tiers - 1"
        :key="'l' + n"
        :x1="dotX(n)"
        :x2="dotX(n + 1)"
        y1="4"
        y2="4"
        :class="{ done: n < reached }"
      />
      <circle v-for="n in tiers" :key="n" :cx="dotX(n)" cy="4" r="3" :class="{ done: n <= reached }" />
    </svg>
    <span v-if="took" class="second">{{ took }}</span>
  </span>
</template>

<style scoped>
.road {
  display: inline-flex;
  align-items: center;
  gap: 8px;
}
line {
  stroke: var(--edge);
  stroke-width: 1.5;
  stroke-dasharray: 2 2;
}
line.done {
  stroke: var(--ink2);
  stroke-dasharray: none;
}
circle {
  fill: var(--surface);
  stroke: var(--edge);
  stroke-width: 1.5;
}
circle.done {
  fill: var(--ink2);
  stroke: var(--ink2);
}
</style>
