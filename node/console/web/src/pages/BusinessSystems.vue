<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { useListKeys } from '../list'
import { useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import PageSummary from '../parts/PageSummary.vue'
import OfflineNotice from '../parts/OfflineNotice.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf } from '../tree'
import { formatTime, formatCount } from '../words/format'
import { useTraceQuery } from './business/trace-query'
import SystemPanel from './business/SystemPanel.vue'
import TracePanel from './business/TracePanel.vue'
import Usage from './business/Usage.vue'
import IssuePolicyDialog from './policies/IssuePolicyDialog.vue'

/**
 * The business systems of the sites in scope. For the selected system it shows who reads which resource. The side
 * panel shows the system's alerts, or a trace: the investigation of a data leak.
 */
const { t } = useI18n()
const { covers } = useScope()
const importing = ref(false)
const span = useEnumParam('days', ['7', '1', '30'])
const days = computed(() => Number(span.value))
const spans = computed(() =>
  (['1', '7', '30'] as const).map((value) => ({ value, label: t(`business.days.${value}`) })),
)
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/business/systems', { ...o, params: { query: { days: days.value } } })),
  {
    every: 30_000,
    watch: () => days.value,
  },
)

const chosenKey = useParam('system')
/**
 * One row for each system. `acts` counts the operations in it, `rows` the data rows that were read, and `sensitive`
 * the sensitive ones among those. `last` is the time of the last operation.
 */
const rows = computed(
  () => data.value?.filter((s) => covers(s.site)).map((s) => ({ ...s, key: `${s.site}/${s.name}` })) ?? [],
)
const chosen = computed(() => rows.value.find((r) => r.key === chosenKey.value) ?? rows.value[0])
const { traceQuery, setTraceQuery } = useTraceQuery()

/** Selects a system and sets the trace. Without arguments it keeps the system and closes the trace. */
function selectSystem(key = chosen.value?.key ?? '', newTraceQuery = {}) {
  chosenKey.value = key
  setTraceQuery(newTraceQuery)
}
const moveSelection = (by: number) => selectSystem(rows.value[rows.value.indexOf(chosen.value!) + by]?.key)
useListKeys(moveSelection, selectSystem) // as the close handler, `selectSystem` closes the trace
const columns = computed(() => [
  { label: t('business.system'), width: '30%' },
  ...['acts', 'rows', 'sensitive_rows', 'alerts', 'last'].map((name) => ({
    label: t(`business.${name}`),
    number: true,
  })),
])
</script>

<template>
  <SplitView :side="t(traceQuery ? 'business.trace.title' : 'business.system')" :width="460">
    <Tabs><SegmentedControl v-model="span" :label="t('business.time_range')" :options="spans" /></Tabs>
    <ErrorMessage :text="error" />
    <IssuePolicyDialog v-if="importing" kind="business" @done="importing = false" />
    <EmptyState
      v-if="data && !rows.length"
      :title="t('business.none')"
      :help="t('business.none_help')"
      manual="business-systems"
    >
      <button v-if="hasRight('issue')" class="link" @click="importing = true">{{ t('business.import') }}</button>
    </EmptyState>
    <template v-else-if="chosen">
      <PageSummary
        :text="
          t('business.summary', {
            n: formatCount(rows.length),
            troubled: formatCount(rows.filter((r) => r.alerts).length),
          })
        "
      >
        <OfflineNotice />
      </PageSummary>
      <div class="systems">
        <DataTable
          v-slot="{ row: r }"
          class="list"
          :columns
          :rows
          row-key="key"
          :selected="(r) => r === chosen"
          @pick="(r) => selectSystem(r.key)"
        >
          <td>
            <button>{{ r.title }}</button>
            <p class="note">{{ nameOf(r.site) }} · {{ r.name }}</p>
          </td>
          <td v-for="(n, i) in [r.acts, r.rows, r.sensitive]" :key="i" class="number second">{{ formatCount(n) }}</td>
          <td class="number" :class="r.alerts ? 'bad figure' : 'second'">{{ formatCount(r.alerts) }}</td>
          <td class="number" :class="r.last ? 'second' : 'warn'">
            {{ r.last ? formatTime(r.last) : t('business.no_events') }}
          </td>
        </DataTable>
      </div>
      <Usage :key="chosen.key" :system="chosen" :days @trace="selectSystem(chosen.key, $event)" />
    </template>
    <template v-if="chosen" #side>
      <TracePanel
        v-if="traceQuery"
        :key="JSON.stringify(traceQuery)"
        :trace-query="{ ...traceQuery, system: chosen.name }"
        :days
        @close="selectSystem()"
      />
      <SystemPanel v-else :key="chosen.key" :system="chosen" :days @trace="selectSystem(chosen.key, $event)" />
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.systems {
  max-height: 270px;
  border-top: 1px solid var(--line);
  overflow-y: auto;
}
</style>
