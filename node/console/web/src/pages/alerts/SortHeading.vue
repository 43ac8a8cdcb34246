<script setup lang="ts">
import { ArrowDown, ArrowUp } from '@lucide/vue'
import { useListLayout } from './list-layout'

/** A column heading. A click sorts by the column, and another click reverses the order. */
defineProps<{ sort: string; label: string }>()
const view = useListLayout()
const ariaSort = { asc: 'ascending', desc: 'descending' } as const
</script>

<template>
  <span role="columnheader" :aria-sort="view.sort === sort ? ariaSort[view.order] : undefined">
    <button v-if="view.sortable(sort)" :class="{ chosen: view.sort === sort }" @click="view.sortBy(sort)">
      <span class="clip">{{ label }}</span>
      <component
        :is="view.order === 'asc' ? ArrowUp : ArrowDown"
        v-if="view.sort === sort"
        class="icon"
        aria-hidden="true"
      />
    </button>
    <span v-else class="clip">{{ label }}</span>
  </span>
</template>

<style scoped>
[role='columnheader'],
button {
  display: flex;
  align-items: center;
  min-width: 0;
}
.number {
  justify-content: end;
}
button {
  gap: 2px;
  min-width: 24px;
  height: 28px;
  outline-offset: -2px;
}
button:hover,
.chosen {
  color: var(--accent);
}
.icon {
  width: 12px;
  height: 12px;
}
</style>
