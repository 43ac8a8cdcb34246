<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { describeGaps, type Stats } from './report'
import { formatNames } from '../../words/format'

/**
 * Warns that the statistics may be incomplete. `missing` names the sites that did not answer in full. `kept` is the day
 * before which alerts may have expired. `coverage` names the days and sites without data.
 */
defineProps<{ stats: Stats }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="stats.missing" class="bad" role="status">
    {{ t('periodic.incomplete', { names: formatNames(stats.missing, 30) }) }}
  </p>
  <p v-if="stats.kept" class="bad">{{ t('periodic.expired', { day: stats.kept }) }}</p>
  <p v-for="gap in describeGaps(stats)" :key="gap" class="bad">{{ gap }}</p>
</template>
