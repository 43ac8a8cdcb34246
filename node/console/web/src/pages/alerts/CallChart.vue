<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { parseCalls } from './calls'
import BarChart from '../../parts/BarChart.vue'
import { toBeijingTime } from '../../words/format'

/**
 * Draws the intervals and sizes of the calls that a beaconing host has made to its controller, from the metadata of the
 * alert. It shows nothing for other alerts.
 */
const { metadata } = defineProps<{ metadata?: Record<string, string[]> }>()
const { t } = useI18n()

const calls = computed(() => parseCalls(metadata))

/** Returns one bar for each call, labelled with its time of day (HH:MM:SS). */
function listBars(measure: 'seconds' | 'bytes') {
  return calls.value.flatMap((call) => {
    const value = call[measure]
    return value === undefined ? [] : [{ label: toBeijingTime(call.at).slice(11, 19), values: [value] }]
  })
}
// HTTP requests and answers without a body all have size 0, which would give an empty chart.
const charts = computed(() =>
  [
    { title: t('alerts.why.call_intervals'), unit: t('alerts.why.seconds'), bars: listBars('seconds') },
    { title: t('alerts.why.call_sizes'), unit: t('alerts.why.bytes'), bars: listBars('bytes') },
  ].filter((chart) => chart.bars.some((bar) => bar.values[0])),
)
</script>

<template>
  <BarChart
    v-for="chart in charts"
    :key="chart.title"
    :title="chart.title"
    :note="chart.unit"
    :series="[{ name: chart.unit, tone: 'medium' }]"
    :bars="chart.bars"
    :ticks="3"
    axis
  />
</template>
