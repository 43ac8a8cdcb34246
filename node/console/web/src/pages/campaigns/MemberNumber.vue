<script setup lang="ts">
/** The number by which a host of the picture is found in the table. */
defineProps<{ index: number }>()
</script>

<template>
  <span class="position">{{ index + 1 }}</span>
</template>

<style scoped>
.position {
  margin-right: 6px;
  padding: 0 6px;
  border-radius: 9px;
  background: var(--ink2);
  color: var(--surface);
  font-size: 12px;
}
</style>
