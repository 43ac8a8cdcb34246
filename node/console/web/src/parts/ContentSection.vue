<script setup lang="ts">
/** A titled section of the main area. A table in it runs from edge to edge, and a `dl` is shown as rows of name and value. */
defineProps<{ title?: string; note?: string }>()
</script>

<template>
  <section class="topic">
    <div v-if="title" class="head">
      <h2 class="region">{{ title }}</h2>
      <span class="note clip">{{ note }}</span>
      <slot name="end" />
    </div>
    <slot />
  </section>
</template>

<style scoped>
.topic {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 8px;
  padding: 12px var(--inset, 20px);
  overflow-wrap: anywhere;
}
.topic + .topic {
  border-top: 1px solid var(--line);
}
.topic:has(> table:last-child) {
  padding-bottom: 0;
  margin-bottom: -1px;
}
.head {
  display: flex;
  align-items: center;
  gap: 10px;
  white-space: nowrap;
}
.head > .clip {
  flex: 1;
}
.topic > :deep(table) {
  width: calc(100% + 2 * var(--inset, 20px));
  margin: 0 calc(-1 * var(--inset, 20px));
}
.topic > :deep(dl) {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 5px 16px;
}
.topic :deep(dd) {
  color: var(--ink2);
  text-align: right;
}
@media (max-width: 700px) {
  .topic {
    --inset: 16px;
  }
  .head {
    flex-wrap: wrap;
    row-gap: 4px;
  }
}
</style>
