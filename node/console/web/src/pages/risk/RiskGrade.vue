<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'

/** Shows the value of a risk and the name of its grade, from 1 (very low) to 5 (very high). */
defineProps<{ risk?: Schemas['RiskCell'] }>()
const { t } = useI18n()

/** Returns the CSS class for a grade. 'second' is the muted colour of secondary text. */
function toneOf(grade: number) {
  if (grade > 3) return 'bad'
  return grade === 3 ? 'warn' : 'second'
}
</script>

<template>
  <span v-if="risk" :class="toneOf(risk.grade)">
    <b>{{ risk.value }}</b>
    {{ t(`risk.grade.${risk.grade}`) }}
  </span>
  <span v-else class="note">{{ t('risk.unrated') }}</span>
</template>
