<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import PeriodPicker from './reports/PeriodPicker.vue'
import { lastCompletePeriod } from './reports/periods'
import ReportSchedules from './reports/ReportSchedules.vue'
import { useEnumParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { serverTime } from '../clock'
import { useAction, useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { tree } from '../tree'
import { toBeijingTime } from '../words/format'
import { localizedWording } from '../words/wording'

/**
 * The periodic reports of this site or of the sites below, and a control that starts a new one.
 *
 * In a report, `receivers` counts the sites and organisations that must read it, and `receipts` counts those that have
 * confirmed reading it. `unread` means that the user's own site or organisation has yet to confirm.
 */
const { t } = useI18n()
const router = useRouter()
const issuerFilters = ['here', 'below'] as const
const issuerFilter = useEnumParam('whose', issuerFilters)
const { data: list, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/reports', { ...o, params: { query: { below: issuerFilter.value === 'below' } } })),
  {
    every: 15_000,
    watch: () => issuerFilter.value,
  },
)
const { run, busy, error: actionError } = useAction()
/** The period of a new report, such as 2026-W07. */
const period = ref(lastCompletePeriod('week', toBeijingTime(serverTime()).slice(0, 10)))
/** The ID of the one unit that a new report is for, or '' for the whole site. */
const unit = ref('')
const { data: directory } = useLoad(async (o) =>
  hasRight('alerts') ? unwrap(client.GET('/api/v1/directory', o)) : undefined,
)
const open = (r: { id: string }) => router.push(`/reports/${r.id}`)
const createReport = () =>
  run(async () =>
    open(await unwrap(client.POST('/api/v1/reports', { body: { period: period.value, unit: unit.value } }))),
  )
const columns = computed(() =>
  ['period', 'column.title', 'issuer', 'column.stage', 'receipts'].map((c) => t(`periodic.${c}`)),
)
</script>

<template>
  <div>
    <Tabs>
      <template v-if="hasRight('alerts')">
        <PeriodPicker v-model="period" reports />
        <select v-if="directory?.units.length" v-model="unit" :aria-label="t('periodic.report_for')">
          <option value="">{{ t('periodic.whole_site') }}</option>
          <option v-for="u in directory.units" :key="u.id" :value="u.id">{{ u.name }}</option>
        </select>
        <button class="button main" :disabled="busy" @click="createReport">
          {{ t(busy ? 'periodic.loading' : 'periodic.create') }}
        </button>
      </template>
    </Tabs>
    <ReportSchedules v-if="hasRight('alerts')" :units="directory?.units ?? []" />
    <p v-if="tree.root?.children?.length" class="whose">
      <SegmentedControl
        v-model="issuerFilter"
        :label="t('periodic.issuer')"
        :options="issuerFilters.map((value) => ({ value, label: t(`periodic.whose.${value}`) }))"
      />
    </p>
    <ErrorMessage :text="error || actionError" />
    <DataTable v-if="list?.length" v-slot="{ row: r }" :columns :rows="list" row-key="id" @pick="open">
      <td>{{ r.period.name }}</td>
      <td>
        <RouterLink class="plain" :to="`/reports/${r.id}`">{{ localizedWording(r.title) }}</RouterLink>
        <span v-if="r.version > 1" class="tag">{{ t('periodic.version', { n: r.version }) }}</span>
      </td>
      <td>{{ r.issuer }}</td>
      <td :class="{ second: r.state === 'issued' }">{{ t(`periodic.state.${r.state}`) }}</td>
      <td v-if="r.unread" class="warn">{{ t('periodic.unread') }}</td>
      <td v-else class="second">
        {{ r.state === 'issued' && r.receivers ? t('periodic.read_by', { n: r.receipts ?? 0, all: r.receivers }) : '' }}
      </td>
    </DataTable>
    <EmptyState
      v-else-if="list"
      :title="t('periodic.none')"
      :help="t(hasRight('alerts') && issuerFilter === 'here' ? 'periodic.none_help' : 'periodic.none_received')"
    />
  </div>
</template>

<style scoped>
select {
  width: auto;
  max-width: 12em;
  height: 30px;
}
.whose {
  padding: 10px 20px;
}
</style>
