<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { client, unwrap, type Schemas } from '../api/client'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import ChannelForm from './dispatch/ChannelForm.vue'
import EditDialog from './dispatch/EditDialog.vue'
import NotifyRules from './dispatch/NotifyRules.vue'
import { describeDeliveryFailure, useContacts } from './dispatch/dispatch'

/** The notification channels, and the rules that use them. */
type Channel = Schemas['NotifyChannel']
const { t } = useI18n()
const router = useRouter()
// Each row holds a `channel`, its last `error` and its delivery counts. `accepted` means accepted by the gateway.
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/notify/channels', o)), { every: 5000 })
const { personOptions } = useContacts()
const editing = ref<Partial<Channel>>()
const testedChannelId = ref('')

async function sendTest({ person }: { person?: string }) {
  const [sent] = await unwrap(
    client.POST('/api/v1/notify/tests', { body: { channel: testedChannelId.value, to: person ? [{ person }] : [] } }),
  )
  await router.push({ path: '/duty/notices', query: { only: 'test', notice: sent?.id } })
}
const columns = computed(() => [
  t('channels.field.id'),
  { label: t('channels.field.address'), width: '40%' },
  ...['accepted', 'waiting', 'failed'].map((c) => ({ label: t(`channels.${c}`), number: true })),
  { label: t('editing.edit'), hidden: true },
])
</script>

<template>
  <SplitView side="">
    <!-- This page has no side column, so that column's label, `side`, is empty. -->
    <Tabs>
      <RouterLink to="/duty/notices">{{ t('deliveries.title') }}</RouterLink>
    </Tabs>
    <ErrorMessage :text="error" />
    <ContentSection :title="t('channels.title')" :note="t('channels.last_24_hours')">
      <template #end>
        <AddButton @click="editing = { kind: 'sms' }">{{ t('channels.add') }}</AddButton>
      </template>
      <EmptyState
        v-if="data && !data.length"
        :title="t('channels.none')"
        :help="t('channels.none_help')"
        manual="notification"
      />
      <DataTable
        v-else
        v-slot="{ row: { channel: c, ...s } }"
        class="list"
        :columns
        :rows="data"
        :row-key="({ channel: c }) => c.id"
      >
        <td>
          {{ c.id }}
          <span v-if="c.off" class="tag">{{ t('channels.field.off') }}</span>
          <p class="note">{{ t(`channels.type.${c.kind}`) }}</p>
        </td>
        <td>
          <code class="second">{{ c.address }}</code>
          <p class="note bad" :title="s.error">{{ describeDeliveryFailure(s.error) }}</p>
        </td>
        <td class="number">{{ s.accepted }}</td>
        <td class="number" :class="{ warn: s.waiting }">{{ s.waiting }}</td>
        <td class="number" :class="{ bad: s.failed }">{{ s.failed }}</td>
        <td class="number">
          <span class="inline">
            <button class="button small" @click="testedChannelId = c.id!">{{ t('channels.test') }}</button>
            <span v-if="s.policy" class="tag" :title="s.policy">{{ t('channels.from_above') }}</span>
            <button v-else class="button small" @click="editing = c">{{ t('editing.edit') }}</button>
          </span>
        </td>
      </DataTable>
    </ContentSection>
    <!-- `present` lists the delivery methods, such as SMS, that have an enabled channel. -->
    <NotifyRules v-if="data" :present="data.filter((s) => !s.channel.off).map((s) => s.channel.kind)" />
    <ChannelForm v-if="editing" :channel="editing" @done="reload" @close="editing = undefined" />
    <EditDialog
      v-if="testedChannelId"
      :title="testedChannelId"
      :confirm-label="t('channels.test')"
      label-group="channels.field"
      :value="{}"
      :fields="[{ name: 'person', wide: true, options: personOptions }]"
      :save="sendTest"
      @close="testedChannelId = ''"
    />
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
