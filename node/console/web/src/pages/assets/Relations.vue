<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import RelationGraph from './RelationGraph.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import Tabs from '../../parts/Tabs.vue'
import { nameOf } from '../../tree'
import { useEnumParam, useParam, useScope } from '../../url-state'
import { formatBytes, formatCount } from '../../words/format'

/** Shows who talks to whom among the important assets of one site, as a drawing and as a table. */
const { t } = useI18n()
const { site } = useScope()
const groupings = ['zone', 'unit'] as const
const hoursOf = { hour: 1, day: 24, week: 168 }
const by = useEnumParam('by', groupings)
const period = useEnumParam('period', ['day', 'hour', 'week'])
const chosen = useParam('ip')
const query = () => ({
  site: site.value?.site,
  since: new Date(serverTime() - hoursOf[period.value] * 3_600_000).toISOString(),
})
// The page does not refresh by itself, because each load searches the flows of the whole period.
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/asset-relations', { ...o, params: { query: query() } })),
  { watch: () => [site.value?.site, period.value] },
)
const groupingOptions = computed(() => groupings.map((value) => ({ value, label: t(`relations.by.${value}`) })))
const periodOptions = computed(() =>
  (['hour', 'day', 'week'] as const).map((value) => ({ value, label: t(`relations.period.${value}`) })),
)
const rows = computed(() =>
  (data.value?.relations ?? []).filter((r) => !chosen.value || [r.client, r.server].includes(chosen.value)),
)
const names = computed(() => new Map(data.value?.assets.map((a) => [a.ip, a.name])))
const portsOf = (r: Schemas['InventoryAssetRelation']) =>
  r.ports.join(' ') + (r.other_ports ? ` +${r.other_ports}` : '')
const columns = computed(() => [
  ...['client', 'server', 'ports'].map((name) => t(`relations.column.${name}`)),
  ...['flows', 'bytes'].map((name) => ({ label: t(`relations.column.${name}`), number: true })),
])
</script>

<template>
  <div>
    <Tabs />
    <div class="bar">
      <SegmentedControl v-model="by" :label="t('relations.grouping')" :options="groupingOptions" />
      <SegmentedControl v-model="period" :label="t('relations.time_range')" :options="periodOptions" />
      <span v-if="data" class="note">{{ t('relations.legend', { site: nameOf(data.site) }) }}</span>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !data.assets.length" :title="t('relations.empty')" :help="t('relations.empty_help')">
      <RouterLink class="figure" to="/assets">{{ t('relations.open_assets') }}</RouterLink>
    </EmptyState>
    <template v-else-if="data">
      <p v-if="data.partial" class="bar warn">{{ t('relations.partial') }}</p>
      <p v-if="data.omitted" class="bar warn">{{ t('relations.omitted', { n: data.omitted }) }}</p>
      <div class="drawing">
        <RelationGraph v-model="chosen" :assets="data.assets" :relations="data.relations" :by />
      </div>
      <p v-if="!rows.length" class="bar note">{{ t('relations.no_flows') }}</p>
      <DataTable v-else v-slot="{ row: r }" class="list" :columns :rows :row-key="(r) => `${r.client}>${r.server}`">
        <td v-for="ip in [r.client, r.server]" :key="ip">
          {{ names.get(ip) }}
          <p class="note">{{ ip }}</p>
        </td>
        <td class="mono">{{ portsOf(r) }}</td>
        <td class="number">{{ formatCount(r.flows) }}</td>
        <td class="number">{{ formatBytes(r.bytes) }}</td>
      </DataTable>
    </template>
  </div>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
<style scoped>
.drawing {
  overflow-x: auto;
}
</style>
