<script setup lang="ts">
import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { answerOf, type Checklist } from './checklist'

/**
 * A checklist that helps to grade an incident. The model is the answer to one of the grading criteria. Ticking any
 * item sets that answer, and removing all ticks restores the previous one.
 */
const { list } = defineProps<{ list: Checklist }>()
const answer = defineModel<string>()
const { t } = useI18n()
const ticked = ref<string[]>([])
let answerBeforeTicks = answer.value
watch(ticked, (currentTicks, previousTicks) => {
  if (!previousTicks.length) answerBeforeTicks = answer.value
  answer.value = answerOf(list, currentTicks, answerBeforeTicks)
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
