<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Figures } from './report'
import { some } from '../../words/say'

/** What figures may lack. */
defineProps<{ figures: Figures }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="figures.missing" class="bad" role="status">{{ t('periodic.incomplete', { names: some(figures.missing, 30) }) }}</p>
  <p v-if="figures.kept" class="bad">{{ t('periodic.expired', { day: figures.kept }) }}</p>
</template>
