<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import { count } from '../../words/say'

/** The open vulnerabilities and the posture that a report has counted, by region and by unit. */
const { risk } = defineProps<{ risk: Schemas['StatsRisk'] }>()
const { t } = useI18n()
const tables = computed(() => [
  { of: 'regions', rows: [...risk.regions, { ...risk.total, name: t('periodic.total') }] },
  { of: 'units', rows: risk.units ?? [] },
])
const columns = (of: string) => [
  t(`periodic.${of}`),
  ...['measure.findings', 'risk.critical', 'risk.high'].map((m) => ({ label: t(`periodic.${m}`), number: true })),
  of === 'regions' && { label: t('periodic.risk.score'), number: true },
]
</script>

<template>
  <template v-for="{ of, rows } in tables" :key="of">
    <DataTable v-if="rows.length" v-slot="{ row: r }" class="report-table" :columns="columns(of)" :rows>
      <td class="words">{{ r.name || t('periodic.unlisted') }}</td>
      <td v-for="(n, i) in [r.open, r.levels[0], r.levels[1]]" :key="i" class="number">{{ count(n) }}</td>
      <td v-if="of === 'regions'" class="number">{{ r.score ?? '–' }}</td>
    </DataTable>
  </template>
</template>

<style src="./report.css"></style>
