<script setup lang="ts">
import { Printer } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import DataGaps from './reports/DataGaps.vue'
import { changeOf, formatPercent, meanClaimWaitMs, type Counts } from './reports/management'
import PeriodPicker from './reports/PeriodPicker.vue'
import Ranking from './reports/Ranking.vue'
import { drillDownLink, buildDailyChart } from './reports/report'
import { useParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { serverTime } from '../clock'
import { useLoad } from '../load'
import BarChart from '../parts/BarChart.vue'
import OptionalLink from '../parts/OptionalLink.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { useLightPrint } from '../theme'
import { nameOf } from '../tree'
import { toBeijingTime, formatCount } from '../words/format'
import { formatDateTime, formatDuration } from '../words/time'

/** A printable view for leaders: a period compared with the one before, and a ranking of the regions. */
const { t } = useI18n()
const period = useParam('period', toBeijingTime(serverTime()).slice(0, 7))
const { scope, site, alone } = useScope()
const query = () => ({ period: period.value, scope: scope.value || undefined })
const { data, error, busy } = useLoad(
  (o) => unwrap(client.GET('/api/v1/statistics/overview', { ...o, params: { query: query() } })),
  { watch: query },
)
const print = useLightPrint()

const scopeName = computed(() => {
  const name = nameOf(site.value?.site ?? '')
  return alone.value && site.value?.children.length ? t('management.alone', { site: name }) : name
})
const formatInclusiveEnd = (until: string) => formatDateTime(Date.parse(until) - 1)
const periodsText = computed(() => {
  const { now, before } = data.value!
  return t('management.covers', {
    from: formatDateTime(now.period.from),
    until: formatInclusiveEnd(now.until),
    earlier: formatDateTime(before.period.from),
    then: formatInclusiveEnd(before.until),
  })
})

const trends = computed(() =>
  ['alerts', 'high', 'unassigned', 'wait', 'incidents', 'late'].map((name) => {
    const { now, before } = data.value!
    const isWait = name === 'wait'
    const value = isWait ? meanClaimWaitMs : (c: Counts) => c[name] ?? 0
    const format = isWait ? formatDuration : formatCount
    const measure = isWait ? 'taken' : name
    const expired = !!before.kept && name !== 'incidents' && name !== 'late' // expired data would look like a rise
    const [current, previous] = [value(now.total), expired ? undefined : value(before.total)]
    const change = current === undefined || previous === undefined ? undefined : changeOf(current, previous)
    return {
      name,
      expired,
      is: {
        text: current === undefined ? '–' : format(current),
        to: current ? drillDownLink(now, measure) : undefined,
      },
      was: {
        text: previous === undefined ? '–' : format(previous),
        to: previous ? drillDownLink(before, measure) : undefined,
      },
      change:
        change &&
        t(`management.change.${change.way}`, {
          by: change.share === undefined ? format(current!) : formatPercent(change.share),
        }),
    }
  }),
)
const charts = computed(() => (data.value!.before.kept ? (['now'] as const) : (['before', 'now'] as const)))
</script>

<template>
  <div class="management">
    <Tabs class="screen">
      <PeriodPicker v-model="period" />
      <button class="button" :disabled="!data || busy || !!error" @click="print">
        <Printer class="icon" aria-hidden="true" />
        {{ t('management.print') }}
      </button>
    </Tabs>
    <div class="sheet">
      <ErrorMessage v-if="error" :text="error" />
      <p v-else-if="busy" class="second" role="status">{{ t('periodic.counting') }}</p>
      <template v-else-if="data">
        <div>
          <h2 class="title">{{ t('management.heading', { site: scopeName }) }}</h2>
          <p class="second">{{ periodsText }}</p>
          <DataGaps :stats="data.now" />
          <p v-if="data.partial" class="bad">{{ t('management.partial') }}</p>
        </div>
        <dl>
          <div v-for="f in trends" :key="f.name" :data-trend="f.name">
            <dt class="second">{{ t(`management.figure.${f.name}`) }}</dt>
            <dd class="large">
              <OptionalLink class="counted" :to="f.is.to">{{ f.is.text }}</OptionalLink>
            </dd>
            <dd v-if="f.expired" class="note">{{ t('management.expired') }}</dd>
            <dd v-else class="note">
              {{ t('management.was') }}
              <OptionalLink class="counted" :to="f.was.to">{{ f.was.text }}</OptionalLink>
              {{ f.change && `· ${f.change}` }}
            </dd>
          </div>
        </dl>
        <div class="charts">
          <BarChart
            v-for="when in charts"
            :key="when"
            axis
            :height="88"
            :title="t(`management.daily.${when}`)"
            v-bind="buildDailyChart(data[when])"
          />
        </div>
        <section>
          <h2 class="region">
            {{ t('management.ranking') }}
            <span class="note screen">{{ t('management.order') }}</span>
          </h2>
          <Ranking :overview="data" />
        </section>
        <p class="note">{{ t('management.method') }}</p>
      </template>
    </div>
  </div>
</template>

<style scoped>
.sheet {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 20px;
  padding: 16px 20px;
}
dl,
.charts {
  display: grid;
  grid-auto-flow: column;
  grid-auto-columns: minmax(0, 1fr);
  gap: 32px;
}
dl {
  gap: 16px;
  padding: 12px 0;
  border-block: 1px solid var(--line);
}
.large {
  font-size: 22px;
  line-height: 36px;
  font-weight: 600;
}
h2 .note {
  margin-left: 8px;
  font-weight: 400;
}
</style>
<style>
@page management {
  size: A4 landscape;
  margin: 12mm;
}
@media print {
  body:has(.management) {
    page: management;
    background: none;
    print-color-adjust: exact;
  }
  :is(html, body, #app, .frame, main):has(.management) {
    display: block !important;
    height: auto !important;
    overflow: visible !important;
  }
  .frame:has(.management) > :not(main),
  .management .screen,
  .management figcaption button {
    display: none !important;
  }
  .management a {
    color: inherit;
    text-decoration: none !important;
  }
  .management tr {
    break-inside: avoid;
  }
}
</style>
