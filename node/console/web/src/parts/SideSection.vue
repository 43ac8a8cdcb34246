<script setup lang="ts">
/** One section of a side column: a title, a note on its right, and a thin line below. */
defineProps<{ title?: string; note?: string }>()
</script>

<template>
  <section>
    <div class="spread">
      <slot name="title">
        <h2 class="region">{{ title }}</h2>
      </slot>
      <span class="note clip" :title="note">
        <slot name="note">{{ note }}</slot>
      </span>
    </div>
    <slot />
  </section>
</template>

<style scoped>
section {
  padding: 10px 16px 12px;
}
section:not(:last-child) {
  border-bottom: 1px solid var(--line);
}
.spread {
  margin-bottom: 6px;
  white-space: nowrap;
}
</style>
