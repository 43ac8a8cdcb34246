<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'

/** A risk: its value and its label. */
defineProps<{ risk?: Schemas['RiskCell'] }>()
const { t } = useI18n()
</script>

<template>
  <span v-if="risk" :class="risk.grade > 3 ? 'bad' : risk.grade === 3 ? 'warn' : 'second'">
    <b>{{ risk.value }}</b>
    {{ t(`risk.grade.${risk.grade}`) }}
  </span>
  <span v-else class="note">{{ t('risk.unrated') }}</span>
</template>
