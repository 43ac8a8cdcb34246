<script setup lang="ts">
import { computed } from 'vue'

/** A text on one line. If a path does not fit, its folders are cut and its file name stays. */
const { text } = defineProps<{ text: string }>()
const path = computed(() => /^((?:[a-z]:|[\\/%]).*)([\\/][^\\/]+)$/is.exec(text))
</script>

<template>
  <span v-if="path" class="clip path" :title="text">
    <span class="clip folder">{{ path[1] }}</span>
    <span class="clip file">{{ path[2] }}</span>
  </span>
  <span v-else class="clip" :title="text">{{ text }}</span>
</template>

<style scoped>
.path {
  display: flex;
}
.folder {
  min-width: 1em;
}
.file {
  flex: none;
  max-width: calc(100% - 1em);
}
</style>
