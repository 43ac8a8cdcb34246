<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import AcrossSites from './AcrossSites.vue'
import ExportButton from './ExportButton.vue'
import HostRows from './HostRows.vue'
import { pageSize } from './recent'
import PageLayout from './PageLayout.vue'
import LoadStatus from './LoadStatus.vue'
import StillIsolatedLink from './StillIsolatedLink.vue'
import { client, unwrap } from '../../api/client'
import { certainties, describeCounts, formatCertainty, formatHostState } from '../../compromised'
import { useOffset } from '../../list'
import { useLoad } from '../../load'
import EmptyState from '../../parts/EmptyState.vue'
import OfflineNotice from '../../parts/OfflineNotice.vue'
import PageSummary from '../../parts/PageSummary.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import Tabs from '../../parts/Tabs.vue'
import { hasRight } from '../../session'
import { useEnumParam, useParam, useScope } from '../../url-state'
import { formatCount } from '../../words/format'
import { localizedWording } from '../../words/wording'
import Pager from '../dispatch/Pager.vue'

/**
 * Lists the compromised and suspect hosts, the most urgent first. Users who are not security staff see only the hosts
 * of their own organisation.
 */
const { t } = useI18n()
const isStaff = hasRight('alerts')
const states = ['open', 'contained', 'cleaned', 'false'] as const // 'false' is a false positive
// `scope` selects a part of the tree of sites, and `codes` lists the sites in it.
const { scope, codes } = useScope()
const filter = reactive({
  certainty: useEnumParam('certainty', ['', ...certainties]), // compromised, highly suspect or suspect
  state: useEnumParam('state', ['', ...states, 'still_isolated']),
  kind: useParam('kind'),
  q: useParam('q'),
})
const isFiltered = computed(() => Object.values(filter).some(Boolean))
const clearFilter = () => Object.assign(filter, { certainty: '', state: '', kind: '', q: '' })
const offset = useOffset(() => [filter, scope.value])
const scopeQuery = () => ({ scope: scope.value || undefined })
const query = () => ({
  ...scopeQuery(),
  certainty: filter.certainty ? [filter.certainty] : [],
  state: filter.state && filter.state !== 'still_isolated' ? [filter.state] : [],
  still_isolated: filter.state === 'still_isolated' || undefined,
  kind: filter.kind || undefined,
  q: filter.q || undefined,
  offset: offset.value,
  limit: pageSize,
})
const path = isStaff ? '/api/v1/compromised/hosts' : '/api/v1/me/compromised-hosts'
const { data, rawError } = useLoad((o) => unwrap(client.GET(path, { ...o, params: { query: query() } })), {
  every: 10_000,
  watch: query,
})
const { data: summary, rawError: summaryError } = useLoad(
  async (o) =>
    isStaff ? unwrap(client.GET('/api/v1/compromised/summary', { ...o, params: { query: scopeQuery() } })) : undefined,
  { every: 30_000, watch: scopeQuery },
)

const certaintyOptions = computed(() => [
  { value: '' as const, label: t('compromised.filter.all') },
  ...certainties.map((value) => ({ value, label: formatCertainty(value) })),
])
/** The options of the threat filter. They include the kind that the URL selects, even if no host has it at present. */
const kinds = computed(() => {
  const known = summary.value?.kinds.map(({ kind, name }) => ({ kind, label: localizedWording(name) })) ?? []
  const isKnown = !filter.kind || known.some(({ kind }) => kind === filter.kind)
  return isKnown ? known : [...known, { kind: filter.kind, label: filter.kind }]
})
</script>

<template>
  <PageLayout :side="t('compromised.campaigns.title')">
    <template #header><Tabs /></template>
    <PageSummary v-if="data" :text="describeCounts(data.counts)">
      <b v-if="data.counts.unhandled" class="bad">
        {{ t('compromised.badge', { n: formatCount(data.counts.unhandled) }) }}
      </b>
      {{
        t('compromised.others', {
          suspects: formatCount(data.counts.suspect),
          cleaned: formatCount(data.counts.cleaned),
        })
      }}
      <StillIsolatedLink :count="data.still_isolated" />
      <OfflineNotice />
    </PageSummary>
    <div class="bar">
      <SegmentedControl
        v-model="filter.certainty"
        :label="t('compromised.column.verdict')"
        :options="certaintyOptions"
      />
      <select v-model="filter.state" name="state" :aria-label="t('alerts.column.state')">
        <option value="">{{ t('compromised.filter.not_closed') }}</option>
        <option v-for="state in states" :key="state" :value="state">{{ formatHostState(state) }}</option>
        <option value="still_isolated">{{ t('orders.release.still_isolated') }}</option>
      </select>
      <select v-if="kinds.length" v-model="filter.kind" name="kind" :aria-label="t('compromised.column.threat')">
        <option value="">{{ t('compromised.filter.all_threats') }}</option>
        <option v-for="{ kind, label } in kinds" :key="kind" :value="kind">{{ label }}</option>
      </select>
      <input
        v-model.lazy.trim="filter.q"
        type="search"
        maxlength="256"
        :aria-label="t('compromised.filter.search')"
        :placeholder="t('compromised.filter.search')"
      />
      <button v-if="isFiltered" class="link" @click="clearFilter">{{ t('alerts.clear_all') }}</button>
      <ExportButton v-if="isStaff && data?.total" :query="query()" />
    </div>
    <LoadStatus :loaded="!!data" :error="rawError ?? summaryError" />
    <HostRows v-if="data?.total" :hosts="data.hosts" />
    <EmptyState v-else-if="data && isFiltered" :title="t('compromised.no_match')" />
    <EmptyState v-else-if="data" :title="t('compromised.none')" :help="t('compromised.none_help')">
      <RouterLink v-if="isStaff" class="figure" to="/sensors">{{ t('compromised.check_sources') }}</RouterLink>
    </EmptyState>
    <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
    <template v-if="summary && codes.length > 1" #side><AcrossSites :summary /></template>
  </PageLayout>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
