<script setup lang="ts">
import { useI18n } from 'vue-i18n'

/** Shows how the node has read a search. It is open if the search has found nothing. */
defineProps<{ reading?: string; isEmpty: boolean }>()
const { t } = useI18n()
</script>

<template>
  <details v-if="reading && reading !== '*'" class="query-reading second" :open="isEmpty">
    <summary>{{ t('search.reading') }}</summary>
    <p class="mono" translate="no">{{ reading }}</p>
  </details>
</template>

<style scoped>
summary {
  width: fit-content;
  min-height: 24px;
  cursor: pointer;
}
p {
  margin: 0 0 4px;
  overflow-wrap: anywhere;
}
</style>
