<script setup lang="ts">
import { useI18n } from 'vue-i18n'

/** The grade of data. It is shown by font weight and not by colour, because a high grade is not a problem. */
const { grade = 0 } = defineProps<{ grade?: number }>()
const { t } = useI18n()
</script>

<template>
  <span :class="grade ? ['tag', `grade-${grade}`] : 'note'">{{ t(`data.grades.${grade}`) }}</span>
</template>

<style scoped>
.grade-3 {
  box-shadow: inset 0 0 0 1px var(--line2);
  color: var(--ink);
  font-weight: 600;
}
.grade-4 {
  background: var(--ink2);
  color: var(--surface);
  font-weight: 600;
}
</style>
