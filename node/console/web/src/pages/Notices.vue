<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { useOffset } from '../list'
import { useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { translateValue } from '../words/node'
import { formatDateTime, formatMinute } from '../words/time'
import { formatList, localized, type Notice } from './dispatch/dispatch'
import Pager from './dispatch/Pager.vue'
import DeliveryLog from './dispatch/DeliveryLog.vue'

/**
 * Lists every notification with its delivery status. A notification is sent in `rounds`, each to further people, until
 * one of them confirms it. Its `for` names the addressee, such as a duty post, an organisation (`unit`) or a role.
 */
const { t } = useI18n()
/** "calling" selects the notifications that await confirmation, and "troubled" those that need attention. */
const filters = ['all', 'calling', 'troubled', 'test'] as const
const filter = useEnumParam('only', filters)
const selectedId = useParam('notice')
const pageSize = 100
const offset = useOffset(() => filter.value)
const query = () => ({ only: filter.value === 'all' ? undefined : filter.value, offset: offset.value, limit: pageSize })
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/notify/notices', { ...o, params: { query: query() } })),
  { every: 2000, watch: query },
)
const selectedNotice = computed(() => data.value?.notices.find((n) => n.id === selectedId.value))
function notifiedNames(notice: Notice) {
  const startedRounds = notice.rounds.filter((round) => round.at)
  return formatList(startedRounds.flatMap((round) => round.people ?? []).map((person) => person.name))
}
const deliveriesOf = (notice: Notice) => notice.rounds.flatMap((round) => round.deliveries ?? [])
const formatChannels = (deliveries: ReturnType<typeof deliveriesOf>) =>
  formatList([...new Set(deliveries.map((d) => d.channel))])
const acceptedChannels = (notice: Notice) => formatChannels(deliveriesOf(notice).filter((d) => d.state === 'accepted'))
const failingChannels = (notice: Notice) => formatChannels(deliveriesOf(notice).filter((d) => d.error))
const columns = computed(() => [
  { label: t('deliveries.column.subject'), width: '44%' },
  t('deliveries.column.recipient'),
  t('deliveries.column.accepted'),
  t('deliveries.column.state'),
])
</script>

<template>
  <SplitView :side="t('deliveries.receipt')" :width="420">
    <header class="bar">
      <h1 class="page-title">{{ t('deliveries.title') }}</h1>
      <RouterLink to="/duty">{{ t('duty.title') }}</RouterLink>
      <SegmentedControl
        v-model="filter"
        class="push"
        :label="t('editing.show')"
        :options="filters.map((value) => ({ value, label: t(`deliveries.filter.${value}`) }))"
      />
    </header>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !data.total" :title="t('deliveries.none')" :help="t('deliveries.none_help')" />
    <DataTable
      v-else
      v-slot="{ row: n }"
      class="list"
      :columns
      :rows="data?.notices"
      row-key="id"
      :selected="(n) => n === selectedNotice"
      @pick="(n) => (selectedId = n.id!)"
    >
      <td>
        <button>{{ localized(n.title) }}</button>
        <p class="note">{{ formatMinute(n.at) }} · {{ translateValue('deliveries.kind', n.kind) }}</p>
      </td>
      <td>
        {{ notifiedNames(n) }}
        <p class="note">{{ n.for.post ? t(`duty.post.${n.for.post}`) : (n.for.unit ?? n.for.role) }}</p>
      </td>
      <td class="second">
        {{ acceptedChannels(n) || '—' }}
        <p v-if="failingChannels(n)" class="note bad">
          {{ t('deliveries.failed_channels', { channels: failingChannels(n) }) }}
        </p>
      </td>
      <td
        class="second"
        :class="{ warn: n.state === 'calling', bad: n.state === 'unanswered' || n.state === 'nobody' }"
      >
        {{ t(`deliveries.state.${n.state}`) }}
        <p class="note">{{ n.answer?.by }}</p>
      </td>
    </DataTable>
    <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
    <template v-if="selectedNotice" #side>
      <ContentSection>
        <p class="spread second">
          {{ formatDateTime(selectedNotice.at) }}
          <CloseButton @click="selectedId = ''" />
        </p>
        <h2 class="page-title">{{ localized(selectedNotice.title) }}</h2>
        <p class="second">{{ localized(selectedNotice.body) }}</p>
        <p v-if="selectedNotice.link">
          <RouterLink class="button" :to="selectedNotice.link">{{ t('inbox.open') }}</RouterLink>
        </p>
      </ContentSection>
      <ContentSection :title="t('deliveries.receipt')">
        <DeliveryLog :notice="selectedNotice" />
        <p class="note">{{ t('deliveries.acknowledgement_help') }}</p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
