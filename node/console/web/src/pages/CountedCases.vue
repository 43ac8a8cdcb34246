<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import CaseTable from './reports/CaseTable.vue'
import { useEnumParam, useParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { useLoad } from '../load'
import PageHeader from '../parts/PageHeader.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { formatCount } from '../words/format'
import { formatDateTime } from '../words/time'

/**
 * Lists the cases (incidents, tickets or warnings) that one number of the statistics counts. `measure` names that
 * number. For example, "faulty" counts the incidents whose reporting had problems.
 */
const { t } = useI18n()
const levels = ['level1', 'level2', 'level3', 'level4', 'ungraded'] as const
const measure = useEnumParam('measure', [
  'incidents',
  'major',
  'faulty',
  ...levels,
  'tickets',
  'closed',
  'late',
  'weaknesses',
  'unfixed',
  'warnings',
])
const [from, to, unit] = [useParam('from'), useParam('to'), useParam('unit')]
const { scope, site } = useScope()
const query = () => ({ measure: measure.value, from: from.value, to: to.value, unit: unit.value, scope: scope.value })
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/statistics/cases', { ...o, params: { query: query() } })),
  { watch: query },
)
</script>

<template>
  <div>
    <PageHeader
      :title="`${t(`periodic.measure.${measure}`)} ${data ? formatCount(data.count) : ''}`"
      :crumbs="[{ text: t('rail.reports'), to: '/reports' }, { text: unit || site?.name || scope }]"
    >
      {{ t('periodic.cases_opened', { from: formatDateTime(from), to: formatDateTime(to) }) }}
    </PageHeader>
    <div class="sheet">
      <ErrorMessage :text="error" />
      <CaseTable :items="data?.items" :all="data?.count" linked />
    </div>
  </div>
</template>

<style scoped>
.sheet {
  padding: 8px 20px;
}
</style>
