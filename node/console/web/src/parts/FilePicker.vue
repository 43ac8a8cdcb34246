<script setup lang="ts">
import { Upload } from '@lucide/vue'
import { ref } from 'vue'

/** A button that asks for a file. The same file may be chosen again. With `multiple`, one event is emitted for each file. */
defineProps<{ multiple?: boolean }>()
const emit = defineEmits<{ picked: [File] }>()
const input = ref<HTMLInputElement>()
function picked() {
  for (const file of input.value!.files ?? []) emit('picked', file)
  input.value!.value = ''
}
</script>

<template>
  <button type="button" class="button small" @click="input?.click()">
    <Upload class="icon" aria-hidden="true" />
    <slot />
  </button>
  <input ref="input" type="file" :multiple hidden @change="picked" />
</template>
