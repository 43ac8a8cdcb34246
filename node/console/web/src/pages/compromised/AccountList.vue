<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import ActivityCells from './ActivityCells.vue'
import { activityColumns, pageSize, useRecentFilter } from './recent'
import RecentBar from './RecentBar.vue'
import LoadStatus from './LoadStatus.vue'
import { client, unwrap } from '../../api/client'
import { accountLink } from '../../compromised'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import OfflineNotice from '../../parts/OfflineNotice.vue'
import PageSummary from '../../parts/PageSummary.vue'
import Tabs from '../../parts/Tabs.vue'
import { placeOf, tree } from '../../tree'
import { formatCount, formatTime } from '../../words/format'
import Pager from '../dispatch/Pager.vue'

/**
 * The accounts that appear in alerts, those with the strongest evidence first. An account's `proves` is the strength of
 * that evidence. If `data.partial` is set, accounts from before that time may be missing.
 */
const { t } = useI18n()
const router = useRouter()
// The list covers the last 168 hours (the default) or the last 24.
const { filter, offset, query } = useRecentFilter(['168', '24'])
const { data, rawError } = useLoad(
  (o) => unwrap(client.GET('/api/v1/compromised/accounts', { ...o, params: { query: query() } })),
  { every: 15_000, watch: query },
)
const columns = computed(() => [
  { label: t('compromised.column.account'), width: '22%' },
  { label: t('compromised.column.verdict'), width: '156px' },
  ...activityColumns(),
])
</script>

<template>
  <Tabs />
  <PageSummary v-if="data" :text="t('compromised.accounts.answer', { n: formatCount(data.total) })">
    {{ t('compromised.accounts.help') }}
    <span v-if="data.partial" class="warn">{{ t('alerts.partial', { at: formatTime(data.partial) }) }}</span>
    <OfflineNotice />
  </PageSummary>
  <RecentBar v-model:hours="filter.hours" v-model:text="filter.q" :placeholder="t('compromised.column.account')" />
  <LoadStatus :loaded="!!data" :error="rawError" />
  <EmptyState v-if="data && !data.total" :title="t(filter.q ? 'compromised.no_match' : 'compromised.accounts.none')" />
  <DataTable
    v-else-if="data"
    v-slot="{ row: a }"
    class="recent"
    :columns
    :rows="data.accounts"
    :row-key="(a) => `${a.site} ${a.name}`"
    @pick="(a) => router.push(accountLink(a.name, a.site))"
  >
    <td>
      <RouterLink class="plain" :to="accountLink(a.name, a.site)" translate="no" @click.stop>
        <b>{{ a.name }}</b>
      </RouterLink>
      <p v-if="tree.root?.children.length" class="note">{{ placeOf(a.site) }}</p>
    </td>
    <td :class="a.proves === 'conclusive' ? 'bad' : 'second'">
      {{ t(`compromised.accounts.${a.proves ?? 'in_alerts'}`) }}
    </td>
    <ActivityCells :activity="a" />
  </DataTable>
  <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
</template>

<style scoped src="./recent.css"></style>
