<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Counts from './reports/Counts.vue'
import Gaps from './reports/Gaps.vue'
import Indicators from './reports/Indicators.vue'
import PickPeriod from './reports/PickPeriod.vue'
import { daily } from './reports/report'
import Trend from './reports/Trend.vue'
import { useParam, useScope } from '../address'
import { client, take } from '../api/client'
import { serverTime } from '../clock'
import { useLoad } from '../load'
import Bars from '../parts/Bars.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { tree } from '../tree'
import { beijing, count } from '../words/say'
import { span } from '../words/time'

const { t } = useI18n()
const period = useParam('period', beijing(serverTime()).slice(0, 7))
const { scope } = useScope()
const query = () => ({ period: period.value, scope: scope.value || undefined })
const { data: figures, error, busy } = useLoad((o) => take(client.GET('/api/v1/statistics', { ...o, params: { query: query() } })), { watch: query })
const whole = computed(() => !scope.value || scope.value === tree.root?.site)
const means = ['detect', 'respond', 'close'] as const
</script>

<template>
  <div>
    <Tabs><PickPeriod v-model="period" /></Tabs>
    <div class="sheet">
      <ErrorMessage v-if="error" :text="error" />
      <p v-else-if="busy" class="second" role="status">{{ t('periodic.counting') }}</p>
      <template v-else-if="figures">
        <Gaps :figures />
        <dl>
          <div v-for="m in means" :key="m">
            <dt class="note">{{ t(`periodic.mean.${m}`, { n: count(figures[m].cases) }) }}</dt>
            <dd class="title">{{ figures[m].cases ? span(figures[m].minutes * 60_000) : '–' }}</dd>
          </div>
        </dl>
        <Bars axis :height="96" :title="t('periodic.daily')" v-bind="daily(figures)" />
        <Trend :period :scope />
        <Indicators v-if="figures.period.kind === 'year' && whole" :period />
        <Counts :figures of="regions" :most="25" linked live />
        <p class="note">{{ t('periodic.findings_note') }}</p>
        <Counts :figures of="units" :most="25" linked />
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
