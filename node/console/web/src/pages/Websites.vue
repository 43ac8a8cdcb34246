<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam, useScope } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useSelectedRow, useOffset } from '../list'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SeverityIcon from '../parts/SeverityIcon.vue'
import PageSummary from '../parts/PageSummary.vue'
import OfflineNotice from '../parts/OfflineNotice.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf } from '../tree'
import { formatCount } from '../words/format'
import { dayOf, formatList } from './dispatch/dispatch'
import Pager from './dispatch/Pager.vue'
import UrlCheck from './websites/UrlCheck.vue'
import Uptime from './websites/Uptime.vue'
import { formatAvailability, formatMilliseconds, stateTone } from './websites/website'
import WebsiteForm from './websites/WebsiteForm.vue'
import WebsitePanel from './websites/WebsitePanel.vue'

/**
 * Lists the availability and safety of the monitored websites, the worst first. "Site" always means an installation of
 * this product, never a website.
 */
const { t } = useI18n()
const { site } = useScope()
const filters = ['all', 'unsafe', 'unreachable'] as const
const filter = useEnumParam('only', filters)
const searchText = useParam('q')
const pageSize = 100
const scope = computed(() => site.value?.site)
const offset = useOffset(() => [searchText.value, filter.value, scope.value])
const query = () => ({
  scope: scope.value,
  q: searchText.value,
  only: filter.value === 'all' ? undefined : filter.value,
  offset: offset.value,
  limit: pageSize,
})
// `data.all` counts all websites, `data.matching` those that pass the filters, and `data.reach` those in each state of
// reachability. `formatAvailability` reads 30 days of probe counts, which both `data` and each row hold.
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/websites', { ...o, params: { query: query() } })),
  { every: 3000, watch: query },
)

const editing = ref<Partial<Schemas['WebsiteEntry']>>()
const checkingUrl = ref(false)
/**
 * One row for each website. Its less evident fields:
 * - `owner`: the site that registered it.
 * - `unit`: the organisation that is responsible for it.
 * - `troubles`: the kinds of safety problem that were found. `level` is their severity.
 * - `unread`: the number of attachments that were not read completely.
 * - `vantages`: the sites that probe it, each with its result (`reach`).
 * - `took_ns`: its response time, which is absent until a probe reaches it.
 */
const rows = computed(() => data.value?.rows.map((r) => ({ ...r, key: `${r.owner}/${r.id}` })) ?? [])
const selectedKey = useSelectedRow('website', () => rows.value.map((r) => r.key))
const showsPanel = computed(() => selectedKey.value && hasRight('alerts'))
const countSuccessfulProbes = (website: Schemas['WebsiteRow']) =>
  website.vantages.filter((v) => v.reach === 'up').length
/** The table's columns. Four of them are left out while the side panel takes up their space. */
const columns = computed(() => [
  t('websites.website'),
  !showsPanel.value && { label: t('websites.entry.unit'), width: '180px' },
  { label: t('websites.security'), width: '180px' },
  { label: t('websites.availability'), width: '128px' },
  { label: t('websites.day'), width: '180px' }, // uptime in the last 24 hours
  !showsPanel.value && { label: t('websites.month'), width: '128px', number: true }, // 30-day availability
  !showsPanel.value && { label: t('websites.response_time'), width: '128px', number: true },
  !showsPanel.value && { label: t('websites.certificate_expiry'), width: '128px', number: true },
])
</script>

<template>
  <SplitView :side="t('websites.website')" :width="500">
    <Tabs />
    <PageSummary v-if="data?.all" :text="t('websites.watched', { n: formatCount(data.all) })">
      <b v-if="data.unsafe" class="bad">{{ t('websites.status_count.unsafe', { n: data.unsafe }) }}</b>
      <template v-for="state in ['down', 'partly', 'unknown'] as const" :key="state">
        <b v-if="data.reach[state]" :class="stateTone[state]">
          {{ t(`websites.status_count.${state}`, { n: data.reach[state] }) }}
        </b>
      </template>
      <span>{{ t('websites.month') }} {{ formatAvailability(data) }}</span>
      <OfflineNotice />
    </PageSummary>
    <div class="bar">
      <SegmentedControl
        v-model="filter"
        :label="t('editing.show')"
        :options="filters.map((value) => ({ value, label: t(`websites.filter.${value}`) }))"
      />
      <input
        v-model.lazy.trim="searchText"
        type="search"
        :aria-label="t('websites.find')"
        :placeholder="t('websites.find')"
      />
      <template v-if="hasRight('triage')">
        <button class="button small push" @click="checkingUrl = true">{{ t('websites.analyse_url') }}…</button>
        <AddButton @click="editing = {}">{{ t('websites.add') }}</AddButton>
      </template>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState
      v-if="data && !data.matching"
      :title="t('websites.none')"
      :help="data.all ? undefined : t('websites.none_help')"
    />
    <DataTable v-else v-model="selectedKey" v-slot="{ row: r }" class="list" :columns :rows row-key="key">
      <td>
        <button>{{ r.name || r.id }}</button>
        <p class="note">{{ r.id }} · {{ r.url }}</p>
      </td>
      <td v-if="!showsPanel" class="second">
        {{ r.unit }}
        <p class="note">{{ t('websites.added_by', { site: nameOf(r.owner) }) }}</p>
      </td>
      <td>
        <span v-if="r.troubles && r.level" class="inline">
          <SeverityIcon :severity="r.level" />
          <b>{{ formatList(r.troubles.map((k) => t(`websites.kind.${k}`))) }}</b>
        </span>
        <!-- "No issues" is shown only if a probe has reached the website and has read all its attachments. -->
        <span v-else-if="!r.unread" class="second">{{ r.took_ns ? t('websites.no_issues') : '—' }}</span>
        <p v-if="r.unread" class="warn">{{ t('websites.unread_count', { n: r.unread }) }}</p>
      </td>
      <td>
        <span :class="stateTone[r.reach]">{{ t(`websites.reach.${r.reach}`) }}</span>
        <p class="note">
          {{ t('websites.reached', { n: countSuccessfulProbes(r), of: r.vantages.length }) }}
        </p>
      </td>
      <td><Uptime :hours="r.hours" /></td>
      <template v-if="!showsPanel">
        <td class="number">{{ formatAvailability(r) }}</td>
        <td class="number second">{{ r.took_ns ? `${formatMilliseconds(r.took_ns)} ms` : '—' }}</td>
        <td class="number second">{{ r.certificate_until ? dayOf(r.certificate_until) : '—' }}</td>
      </template>
    </DataTable>
    <Pager v-model="offset" :total="data?.matching ?? 0" :size="pageSize" />
    <WebsiteForm
      v-if="editing"
      :entry="editing"
      @done="reload"
      @removed="selectedKey = ''"
      @close="editing = undefined"
    />
    <UrlCheck v-if="checkingUrl" @close="checkingUrl = false" />
    <template v-if="showsPanel" #side>
      <WebsitePanel :key="selectedKey" :website-key="selectedKey" @edit="editing = $event" @close="selectedKey = ''" />
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
