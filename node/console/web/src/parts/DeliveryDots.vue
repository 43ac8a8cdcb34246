<script setup lang="ts">
/** The delivery of a record up the tree: one dot for each tier, filled where the record is committed. */
defineProps<{ tiers: number; reached: number; took?: string }>()
</script>

<template>
  <span class="road">
    <svg :width="(tiers - 1) * 13 + 8" height="8" aria-hidden="true">
      <line
        v-for="n in tiers - 1"
        :key="'l' + n"
        :x1="(n - 1) * 13 + 4"
        :x2="n * 13 + 4"
        y1="4"
        y2="4"
        :class="{ done: n < reached }"
      />
      <circle v-for="n in tiers" :key="n" :cx="(n - 1) * 13 + 4" cy="4" r="3" :class="{ done: n <= reached }" />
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
