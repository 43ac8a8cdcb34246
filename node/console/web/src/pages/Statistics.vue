<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CountsTable from './reports/CountsTable.vue'
import DataGaps from './reports/DataGaps.vue'
import Indicators from './reports/Indicators.vue'
import PeriodPicker from './reports/PeriodPicker.vue'
import { buildDailyChart } from './reports/report'
import Trend from './reports/Trend.vue'
import { useParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { serverTime } from '../clock'
import { useLoad } from '../load'
import BarChart from '../parts/BarChart.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { tree } from '../tree'
import { toBeijingTime, formatCount } from '../words/format'
import { formatDuration } from '../words/time'

/** The statistics of a period: mean times to detect, respond and close, daily counts, and counts by region and unit. */
const { t } = useI18n()
// The default period is the current month, as YYYY-MM.
const period = useParam('period', toBeijingTime(serverTime()).slice(0, 7))
// The scope is the part of the tree of sites that is selected in the URL. Without one, the whole tree is covered.
const { scope } = useScope()
const query = () => ({ period: period.value, scope: scope.value || undefined })
const {
  data: stats,
  error,
  busy,
} = useLoad((o) => unwrap(client.GET('/api/v1/statistics', { ...o, params: { query: query() } })), { watch: query })
const coversWholeTree = computed(() => !scope.value || scope.value === tree.root?.site)
const meanTimeKinds = ['detect', 'respond', 'close'] as const
</script>

<template>
  <div>
    <Tabs><PeriodPicker v-model="period" /></Tabs>
    <div class="sheet">
      <ErrorMessage v-if="error" :text="error" />
      <p v-else-if="busy" class="second" role="status">{{ t('periodic.loading') }}</p>
      <template v-else-if="stats">
        <DataGaps :stats />
        <dl>
          <div v-for="m in meanTimeKinds" :key="m">
            <dt class="note">{{ t(`periodic.mean_time.${m}`, { n: formatCount(stats[m].cases) }) }}</dt>
            <dd class="title">{{ stats[m].cases ? formatDuration(stats[m].minutes * 60_000) : '–' }}</dd>
          </div>
        </dl>
        <BarChart axis :height="96" :title="t('periodic.daily')" v-bind="buildDailyChart(stats)" />
        <Trend :period :scope />
        <Indicators v-if="stats.period.kind === 'year' && coversWholeTree" :period />
        <!-- `linked` makes the numbers links. `live` means that the counts are current, not from a stored report. -->
        <CountsTable :stats of="regions" :limit="25" linked live />
        <p class="note">{{ t('periodic.findings_note') }}</p>
        <CountsTable :stats of="units" :limit="25" linked />
      </template>
    </div>
  </div>
</template>

<style scoped>
.sheet {
  display: grid;
  gap: 20px;
  padding: 16px 20px;
}
dl {
  display: flex;
  gap: 48px;
}
</style>
