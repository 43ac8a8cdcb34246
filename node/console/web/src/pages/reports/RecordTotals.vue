<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import { formatCount } from '../../words/format'

/**
 * A table that counts the records of a register, which is a list that the site must keep, by the field `sums.by`. A
 * value without any record is highlighted. A row's `incomplete` counts the records that have missing fields.
 *
 * If `sums.of` names a numeric field, the table also shows its mean and maximum. A row's `numbers` counts the records
 * that have such a number. A row is `short` if its maximum does not exceed `sums.above`.
 */
const { sums } = defineProps<{ sums: Schemas['CaseRecordSums'] }>()
const { t } = useI18n()
const columns = computed(() => [
  sums.by,
  { label: t('register.count'), number: true },
  !!sums.of && { label: t('register.mean', { of: sums.of }), number: true },
  !!sums.of && { label: t('register.max', { of: sums.of }), number: true },
  t('register.state'),
])
const rounded = (n = 0) => Math.round(10 * n) / 10
</script>

<template>
  <details v-if="sums.rows.some((r) => r.value)" class="sums" :open="sums.rows.length <= 8">
    <summary>{{ t('register.totals_by', { by: sums.by }) }}</summary>
    <DataTable v-slot="{ row: r }" :columns :rows="sums.rows" row-key="value">
      <td>{{ r.value || '–' }}</td>
      <td class="number">{{ formatCount(r.count) }}</td>
      <template v-if="sums.of">
        <td class="number">{{ r.numbers ? rounded(r.mean) : '–' }}</td>
        <td class="number">{{ r.numbers ? rounded(r.max) : '–' }}</td>
      </template>
      <td v-if="!r.count" class="warn">{{ t('register.none') }}</td>
      <td v-else-if="r.short" class="bad">{{ t('register.below_threshold', { of: sums.of, n: sums.above }) }}</td>
      <td v-else class="warn">{{ r.incomplete ? t('register.incomplete', { n: r.incomplete }) : '' }}</td>
    </DataTable>
  </details>
</template>

<style scoped>
.sums {
  border-bottom: 1px solid var(--line);
}
summary {
  padding: 8px 20px;
  cursor: pointer;
}
</style>
