<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { fieldLabel } from '../../words/event-fields'

/** Says why a search, a chart or a rule may not find what was meant, such as a field that no record has. */
defineProps<{ warnings?: Schemas['QueryWarning'][] }>()
const { t } = useI18n()
const withLabel = (term: string) => (fieldLabel(term) === term ? term : `${term}（${fieldLabel(term)}）`)
</script>

<template>
  <p v-for="w in warnings" :key="w.code + w.term" class="warn query-warning" role="status" translate="no">
    {{ t(`search.warning.${w.code}`, { term: withLabel(w.term) }) }}
    <template v-if="w.suggestion">{{ t('search.warning.suggestion', { text: withLabel(w.suggestion) }) }}</template>
  </p>
</template>

<style scoped>
p {
  margin: 4px 0;
  overflow-wrap: anywhere;
}
</style>
