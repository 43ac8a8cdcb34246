<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { buildAlertChart, sum, alertsLink, type AlertStats } from '../alert-stats'
import BarChart from './BarChart.vue'
import { formatCount } from '../words/format'

/**
 * One bar of alerts for each of 24 hours. A bar or a range of bars links to its alerts. `scope` selects the sites for
 * these links, if they differ from the page's own selection.
 */
const { stats, scope } = defineProps<{ stats: AlertStats; scope?: string }>()
const { t } = useI18n()
const router = useRouter()
const between = (first: number, last: number) =>
  alertsLink({ from: stats.hours[first]?.at, to: stats.hours[last + 1]?.at, scope })
const chart = computed(() => buildAlertChart(stats.hours, 'hour'))
const bars = computed(() => chart.value.bars.map((bar, i) => ({ ...bar, to: between(i, i) })))
const maxCount = computed(() => Math.max(...stats.hours.map((h) => sum(h.levels))))

function show(first: number, last: number) {
  const to = between(first, last)
  if (to) void router.push(to)
}
</script>

<template>
  <BarChart
    :title="t('situation.alerts_24h')"
    :note="t('situation.peak', { n: formatCount(maxCount) })"
    :series="chart.series"
    :bars="bars"
    @range="show"
  />
</template>
