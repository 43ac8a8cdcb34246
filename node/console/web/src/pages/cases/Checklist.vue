<script setup lang="ts">
import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { answerOf, type Checklist } from './checklist'

/** Helps to answer one grading question. */
const { list } = defineProps<{ list: Checklist }>()
const answer = defineModel<string>()
const { t } = useI18n()
const ticked = ref<string[]>([])
let before = answer.value
watch(ticked, (now, earlier) => {
  if (!earlier.length) before = answer.value
  answer.value = answerOf(list, now, before)
})
</script>

<template>
  <details>
    <summary class="note">{{ t(`cases.checklist.${list.name}s`) }}</summary>
    <label v-for="item in list.items" :key="item" class="inline">
      <input v-model="ticked" type="checkbox" :value="item" />
      {{ t(`cases.checklist.${list.name}.${item}`) }}
    </label>
  </details>
</template>

<style scoped>
label {
  display: flex;
}
</style>
