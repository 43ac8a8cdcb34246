<script setup lang="ts">
/** An empty state: names the missing content and how to get it. */
defineProps<{ title: string; help?: string }>()
</script>

<template>
  <div class="empty">
    <slot name="icon" />
    <div>
      <p>{{ title }}</p>
      <p class="second">
        {{ help }}
        <slot />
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
</style>
