<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Stats } from './report'
import { formatNames } from '../../words/format'

/**
 * Warns that the statistics may be incomplete. `missing` names the sites that did not answer in full. `kept` is the day
 * before which alerts may have expired.
 */
defineProps<{ stats: Stats }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="stats.missing" class="bad" role="status">
    {{ t('periodic.incomplete', { names: formatNames(stats.missing, 30) }) }}
  </p>
  <p v-if="stats.kept" class="bad">{{ t('periodic.expired', { day: stats.kept }) }}</p>
</template>
