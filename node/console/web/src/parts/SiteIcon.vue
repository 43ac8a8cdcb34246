<script setup lang="ts">
/** The icon of a site: a ring with one dot for a single node, three dots for a cluster, or a cross when offline. */
defineProps<{ nodes: number; state?: 'well' | 'behind' | 'offline'; size?: number }>()
</script>

<template>
  <svg :width="size ?? 40" :height="size ?? 40" viewBox="0 0 40 40" :class="state ?? 'well'" aria-hidden="true">
    <circle cx="20" cy="20" r="18" class="ring" />
    <path v-if="state === 'offline'" d="M14 14l12 12M26 14L14 26" class="cross" />
    <circle v-else-if="nodes < 2" cx="20" cy="20" r="4" />
    <template v-else>
      <circle cx="20" cy="13.5" r="3.6" />
      <circle cx="13.5" cy="24.5" r="3.6" />
      <circle cx="26.5" cy="24.5" r="3.6" />
    </template>
  </svg>
</template>

<style scoped>
circle {
  fill: var(--ink);
}
.ring {
  fill: var(--surface);
  stroke: var(--ink);
  stroke-width: 2.4;
}
.behind .ring {
  stroke: var(--medium);
}
.offline .ring,
.cross {
  stroke: var(--critical);
  stroke-width: 2.4;
}
.cross {
  fill: none;
}
</style>
