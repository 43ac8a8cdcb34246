<script setup lang="ts">
import { useI18n } from 'vue-i18n'

/**
 * Shows the sensitivity grade of data, from 1 (public) to 4 (highly sensitive), or 0 for ungraded. High grades are
 * emphasized without a warning colour, because a high grade is not a problem.
 */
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
