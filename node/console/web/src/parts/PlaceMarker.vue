<script setup lang="ts">
import SiteIcon from './SiteIcon.vue'
import type { LinkState } from '../tree'

/**
 * Marks a site or a network zone in a diagram or on a map. It shows an icon if the link to that place is offline.
 * Otherwise it shows the count `critical`, such as that of compromised hosts, in red. Without a count, it shows a ring
 * in the style of the link's state: 'behind' means a backlog of records, and 'none' that the state is not known.
 */
defineProps<{ state: LinkState; critical?: number; size: number }>()
</script>

<template>
  <span class="spot">
    <SiteIcon v-if="state === 'offline'" :nodes="1" state="offline" :size="18" />
    <b v-else-if="critical">{{ critical > 99 ? '99+' : critical }}</b>
    <i v-else :class="state" :style="{ width: `${size}px` }" />
  </span>
</template>

<style scoped>
.spot {
  display: flex;
  align-items: center;
  justify-content: center;
  width: 24px;
  height: 24px;
}
b {
  flex: none;
  min-width: 20px;
  padding: 0 4px;
  border-radius: 10px;
  background: var(--critical-fill);
  box-shadow: 0 0 0 5px var(--critical-ring);
  color: #fff;
  font-size: 12px;
  line-height: 20px;
  text-align: center;
}
i {
  aspect-ratio: 1;
  border: 2px solid var(--ink2);
  border-radius: 50%;
  background: var(--surface);
}
.behind {
  border-color: var(--medium);
}
.none {
  border: 1px dashed var(--edge);
}
</style>
