<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { alertsLink, sum } from '../../alert-stats'
import BarChart, { type Series } from '../../parts/BarChart.vue'
import { toBeijingTime } from '../../words/format'

/**
 * Shows the number of alert groups (sets of related alerts) over 24 hours as stacked bars of half an hour, like the
 * bars above the alert list.
 */
const { groups } = defineProps<{ groups?: Schemas['TriageListing'] }>()
const { t } = useI18n()
const series = computed<Series[]>(() => [
  { name: t('group_trend.minor'), tone: 'low' },
  { name: t('group_trend.severe'), tone: 'high' },
])
// `levels` holds the counts for critical, high, medium and low. The first two make up the severe series.
const bars = computed(() =>
  (groups?.bars ?? []).map(({ at, levels }, i, all) => ({
    at,
    label: toBeijingTime(at).slice(11, 16),
    values: [sum(levels.slice(2)), sum(levels.slice(0, 2))],
    to: alertsLink({ from: at, to: all[i + 1]?.at }),
  })),
)
const note = computed(() => t(groups ? 'group_trend.note' : 'situation.loading'))
</script>

<template>
  <BarChart :title="t('group_trend.title')" :note :series :bars :axis="!!groups" />
</template>
