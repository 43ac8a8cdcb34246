<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { levelByAction } from './activity'
import { useParam } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { useLoad } from '../../load'
import BarChart from '../../parts/BarChart.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toBeijingTime, formatCount } from '../../words/format'

/**
 * Shows seven days of honeypot activity: the current week, or that of a past report.
 *
 * In the API, `touches` counts connections, `deed` is the most severe action of a source, and `inside` refers to the
 * site's own addresses.
 */
const emit = defineEmits<{ source: [address: string] }>()
const { t } = useI18n()
const id = useParam('report', 'current')
const { data: pastReports } = useLoad((o) => unwrap(client.GET('/api/v1/decoy-reports', o)))
const { data: report, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/decoy-reports/{id}', { ...o, params: { path: { id: id.value } } })),
  {
    every: 15_000,
    watch: () => id.value,
  },
)
/** Formats the report's day `n`, counted from 0, as MM-DD. */
const formatDay = (n: number) => toBeijingTime(Date.parse(report.value!.from) + n * 86_400_000).slice(5, 10)
const bars = computed(() => report.value?.days.map((n, i) => ({ label: formatDay(i), values: [n] })) ?? [])
</script>

<template>
  <ContentSection
    class="hunt"
    :title="t('honeypots.weekly_report')"
    :note="report?.id === 'current' ? t('honeypots.report_due', { day: formatDay(6) }) : ''"
  >
    <template #end>
      <template v-if="report && hasRight('cases')">
        <a
          v-for="format in ['pdf', 'docx']"
          :key="format"
          :href="`/api/v1/decoy-reports/${report.id}/print?format=${format}`"
          download
        >
          {{ format.toUpperCase() }}
        </a>
      </template>
    </template>
    <select v-if="pastReports?.length" v-model="id" :aria-label="t('honeypots.weekly_report')">
      <option value="current">{{ t('honeypots.current_week') }}</option>
      <option v-for="r in pastReports" :key="r.id" :value="r.id">{{ t('honeypots.week_from', { day: r.id }) }}</option>
    </select>
    <ErrorMessage :text="error" />
    <template v-if="report">
      <p>
        {{ t('honeypots.totals', { n: formatCount(report.touches), addresses: formatCount(report.addresses) }) }}
        {{ report.unlisted ? t('honeypots.unlisted', { n: formatCount(report.unlisted) }) : '' }}
        <b v-if="report.inside" class="bad">{{ t('honeypots.internal_sources', { n: report.inside }) }}</b>
      </p>
      <BarChart
        :title="t('honeypots.daily_connections')"
        :series="[{ name: t('honeypots.connections'), tone: 'low' }]"
        :bars
        :ticks="7"
        axis
      />
      <p v-for="s in report.sources?.slice(0, 8)" :key="s.address" class="spread">
        <span class="inline">
          <SeverityIcon :severity="levelByAction[s.deed]" />
          <button class="link" @click="emit('source', s.address)">{{ s.address }}</button>
          <span class="note">
            {{ joinParts(s.inside && t('honeypots.internal'), s.asset, t(`honeypots.activity.${s.deed}`)) }}
          </span>
        </span>
        <span class="second">×{{ formatCount(s.touches) }}</span>
      </p>
    </template>
  </ContentSection>
</template>
