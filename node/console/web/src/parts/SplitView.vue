<script setup lang="ts">
/**
 * A main area and a side column. Each scrolls independently, also by keyboard. `side` is the side column's accessible
 * label, and `width` is its width in pixels.
 */
const { width = 392 } = defineProps<{ side: string; width?: number }>()
</script>

<template>
  <div class="split">
    <div class="sheet" tabindex="0"><slot /></div>
    <section v-if="$slots.side" class="side" tabindex="0" :aria-label="side" :style="{ '--width': `${width}px` }">
      <slot name="side" />
    </section>
  </div>
</template>

<style scoped>
.split {
  display: flex;
  height: 100%;
  min-height: 0;
  min-width: 0;
}
.sheet,
.side {
  position: relative;
  overflow: auto;
}
.sheet {
  flex: 1;
  min-width: 0;
  --inset: 20px;
}
.sheet > :deep(.trouble) {
  margin: 12px 20px;
}
.side {
  flex: none;
  width: var(--width);
  border-left: 1px solid var(--line);
  --inset: 16px;
}
@media (max-width: 700px) {
  .split {
    flex-direction: column;
  }
  .sheet {
    --inset: 16px;
  }
  .side {
    width: auto;
    max-height: 50%;
    border-top: 1px solid var(--line2);
    border-left: 0;
  }
}
</style>
