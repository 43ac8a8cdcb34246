<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam, useScope } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { levelTones } from '../alert-stats'
import { useLoad } from '../load'
import BarChart from '../parts/BarChart.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SeverityIcon from '../parts/SeverityIcon.vue'
import OfflineNotice from '../parts/OfflineNotice.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { formatBytes, formatCount } from '../words/format'
import CloudSidebar from './assets/CloudSidebar.vue'
import { formatTimeOfDay, optionsOf } from './dispatch/dispatch'
import { translateServerText } from '../words/node'

/**
 * Cloud activity of the last 24 hours, grouped by platform, tenant or VPC. The four views are kinds of traffic: at the
 * boundary, within a VPC, between VPCs, and management. The users of a unit (a supervised organisation) see only their
 * own tenants. The tabs are shown only to users with the right "look", who may view the whole site.
 *
 * In `Stats`, `alerts` counts by severity with critical first, and `public` counts public instances. `unread` means
 * that the cloud's API could not be read the last time. `data.rough` means that not everything is counted.
 * `instances` is a count of virtual machines in `Stats`, and a list of them in `data`. Unless loading has failed,
 * the error message shows the node's reason, if any, for being unable to tell VPCs apart.
 */
type Stats = Schemas['CloudFigures']
const { t } = useI18n()
const groupings = ['tenants', 'vpcs', 'platforms'] as const
const groupBy = useEnumParam('by', groupings)
const filter = reactive({
  scope: useScope().scope,
  within: useParam('within'), // the key of the platform, tenant or VPC that the page is narrowed to
  view: useEnumParam('view', ['', 'boundary', 'in-vpc', 'inter-vpc', 'management']),
})
const query = () => ({ ...filter, view: filter.view || undefined })
const path = hasRight('alerts') ? '/api/v1/clouds' : '/api/v1/clouds/mine'
const { data, error } = useLoad((o) => unwrap(client.GET(path, { ...o, params: { query: query() } })), {
  every: 10_000,
  watch: query,
})

const countAlerts = (stats: Stats) => stats.alerts.reduce((a, b) => a + b)
/** Returns the most severe level that has alerts, where 1 is critical, or 0 if there is no alert. */
const worstLevelOf = (stats: Stats) => stats.alerts.findIndex(Boolean) + 1
const narrowedTo = computed(() =>
  groupings.flatMap((by) => data.value?.[by] ?? []).find((stats) => stats.key === filter.within),
)
// The table lists the severities with critical first. The chart takes its series and values in the reverse order.
// A tone is the colour of a severity.
const series = computed(() => levelTones.map((tone, i) => ({ tone, name: t(`severity.${i + 1}`) })))
const bars = computed(
  () => data.value?.hours.map((h) => ({ label: formatTimeOfDay(h.at), values: [...h.levels].reverse() })) ?? [],
)
function toggleView(view: string) {
  filter.view = view === filter.view ? '' : (view as typeof filter.view)
}
function drillDownTo(to: Stats) {
  filter.within = to.key
  groupBy.value = groupBy.value === 'platforms' ? 'tenants' : 'vpcs'
}
const columns = computed(() => [
  { label: t(`clouds.by.${groupBy.value}`), width: '24%' },
  ...optionsOf('clouds', ['machines', 'public', 'flows', 'bytes']).map((o) => ({ label: o.label, number: true })),
  ...series.value.map((s) => ({ label: s.name, number: true })),
])
/** Formats the cells between the name and the alert counts. */
const formatUsage = (stats: Stats) => [
  formatCount(stats.instances),
  formatCount(stats.public),
  formatCount(stats.flows),
  formatBytes(stats.bytes),
]
function alertCountClass(count: number, levelIndex: number) {
  const isCritical = levelIndex === 0
  return count ? { figure: true, bad: isCritical } : 'note'
}
</script>

<template>
  <SplitView :side="t('rail.alerts')">
    <Tabs v-if="hasRight('look')"><OfflineNotice /></Tabs>
    <header v-else class="bar">
      <h1 class="page-title">{{ t('clouds.own_title') }}</h1>
    </header>
    <ErrorMessage :text="error || translateServerText(data?.trouble)" />
    <EmptyState
      v-if="data && !data.tenants.length && !filter.within"
      :title="t('tenants.none')"
      :help="t('tenants.help')"
      manual="clouds"
    >
      <RouterLink v-if="hasRight('system')" class="figure" to="/assets/tenants">{{ t('tenants.add') }}</RouterLink>
    </EmptyState>
    <template v-else-if="data">
      <div class="tiles views" role="group" :aria-label="t('clouds.views')">
        <button v-for="v in data.views" :key="v.key" :aria-pressed="filter.view === v.key" @click="toggleView(v.key)">
          <span class="spread">
            <b>{{ t(`clouds.view.${v.key}`) }}</b>
            <span class="note">{{ t(v.key.endsWith('vpc') ? 'clouds.east_west' : 'clouds.north_south') }}</span>
          </span>
          <span class="inline">
            <span class="title">{{ formatCount(countAlerts(v)) }}</span>
            <span class="second">{{ t('clouds.alerts') }}</span>
            <SeverityIcon v-if="worstLevelOf(v)" :severity="worstLevelOf(v)" />
          </span>
          <span class="note">
            {{
              t('clouds.summary', {
                machines: formatCount(v.instances),
                flows: formatCount(v.flows),
                bytes: formatBytes(v.bytes),
              })
            }}
          </span>
        </button>
      </div>
      <ContentSection>
        <BarChart
          :title="t('clouds.alerts_24h')"
          :note="data.rough ? t('clouds.partial_count') : ''"
          :series="[...series].reverse()"
          :bars
          :height="90"
          axis
        />
      </ContentSection>
      <div class="bar">
        <SegmentedControl
          v-model="groupBy"
          :label="t('editing.show')"
          :options="groupings.map((value) => ({ value, label: `${t(`clouds.by.${value}`)} ${data![value].length}` }))"
        />
        <button v-if="filter.within" class="button small" @click="filter.within = ''">
          {{ t('clouds.within', { name: narrowedTo?.name ?? filter.within }) }}
          <X class="icon" aria-hidden="true" />
        </button>
      </div>
      <DataTable v-slot="{ row: stats }" class="list" :columns :rows="data[groupBy]" row-key="key" @pick="drillDownTo">
        <td>
          <button>{{ stats.name }}</button>
          <p class="note">
            {{ stats.note }}
            <b v-if="stats.unread" class="bad">{{ t('clouds.unread') }}</b>
          </p>
        </td>
        <td v-for="(text, i) in formatUsage(stats)" :key="i" class="number second">
          {{ text }}
        </td>
        <td v-for="(n, i) in stats.alerts" :key="levelTones[i]" class="number" :class="alertCountClass(n, i)">
          {{ n ? formatCount(n) : '—' }}
        </td>
      </DataTable>
      <ContentSection
        v-if="data.instances.length"
        :title="t('clouds.machines')"
        :note="t('clouds.first', { n: data.instances.length })"
      >
        <DataTable v-slot="{ row: m }" class="list" :rows="data.instances">
          <td>{{ m.name || m.id }}</td>
          <td class="second">{{ [...(m.private ?? []), ...(m.public ?? [])].join(' · ') }}</td>
          <td class="second">{{ m.os }}</td>
          <td class="number second">{{ t(m.running ? 'clouds.running' : 'clouds.stopped') }}</td>
        </DataTable>
      </ContentSection>
    </template>
    <template v-if="data?.tenants.length" #side><CloudSidebar :posture="data" /></template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped src="../styles/tiles.css"></style>
<style scoped>
.views button {
  gap: 4px;
}
.views button[aria-pressed='true'] {
  background: var(--soft);
  box-shadow: inset 0 -2px var(--accent);
}
</style>
