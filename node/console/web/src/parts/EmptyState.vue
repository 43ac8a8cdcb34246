<script setup lang="ts">
import ManualLink from './ManualLink.vue'

/**
 * An empty state: names the missing content and how to get it in the console. It gives no command and no key of the
 * configuration, but may link to the page of the manual that does (`manual`).
 */
defineProps<{ title: string; help?: string; manual?: string }>()
</script>

<template>
  <div class="empty">
    <slot name="icon" />
    <div>
      <p>{{ title }}</p>
      <p class="second">
        {{ help }}
        <slot />
        <ManualLink v-if="manual" :page="manual" />
      </p>
    </div>
  </div>
</template>

<style scoped>
.empty {
  display: flex;
  gap: 14px;
  align-items: center;
  border: 1px dashed var(--line2);
  border-radius: 6px;
  padding: 14px 16px;
  margin: 16px;
}
.second > :deep(* + .manual-link) {
  margin-left: 12px;
}
</style>
