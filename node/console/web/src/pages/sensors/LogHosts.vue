<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import PageSummary from '../../parts/PageSummary.vue'
import { useParam } from '../../url-state'
import { formatCount, formatTime } from '../../words/format'

/**
 * The hosts that send logs to this site. The model is the name of the selected one.
 *
 * Each host has three counts of detections: `working` ones get the logs that they need, `blind` ones do not, and
 * `unconfirmed` ones need a rare kind of log that has not been seen yet. A `silent` host has sent nothing for 10 days.
 */
const selected = defineModel<string>({ required: true })
const { t } = useI18n()
const text = useParam('text')
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/coverage/hosts', { ...o, params: { query: { text: text.value, limit: 200 } } })),
  { every: 15_000, watch: () => text.value },
)
const columns = computed(() => [
  ...['host', 'platform'].map((h) => t(`log_hosts.column.${h}`)),
  ...['working', 'unconfirmed', 'blind', 'last'].map((h) => ({ label: t(`log_hosts.column.${h}`), number: true })),
])
const note = computed(() => {
  const { hosts = [], total = 0 } = data.value ?? {}
  return total > hosts.length ? t('log_hosts.shown', { n: hosts.length, total: formatCount(total) }) : String(total)
})
</script>

<template>
  <ErrorMessage :text="error" />
  <EmptyState
    v-if="data && !data.total && !text"
    :title="t('log_hosts.none')"
    :help="t('log_hosts.none_help')"
    manual="senders"
  />
  <template v-else-if="data">
    <PageSummary :text="t('log_hosts.summary', { windows: data.windows.sending, linux: data.linux.sending })">
      {{ t('log_hosts.limits') }}
    </PageSummary>
    <ContentSection :title="t('log_hosts.column.host')" :note>
      <template #end>
        <input
          v-model.lazy.trim="text"
          type="search"
          maxlength="256"
          :placeholder="t('log_hosts.search')"
          :aria-label="t('log_hosts.search')"
        />
      </template>
      <DataTable v-if="data.total" v-slot="{ row: h }" v-model="selected" :columns :rows="data.hosts" row-key="name">
        <td>
          <button class="clip" translate="no">{{ h.name }}</button>
        </td>
        <td class="second">{{ t(`log_hosts.platform.${h.platform}`) }}</td>
        <td class="number">{{ h.working }}</td>
        <td class="number second">{{ h.unconfirmed }}</td>
        <td class="number" :class="{ warn: h.blind }">{{ h.blind }}</td>
        <td class="number" :class="h.silent ? 'bad' : 'second'">{{ formatTime(h.last) }}</td>
      </DataTable>
      <p v-else class="second">{{ t('log_hosts.no_match') }}</p>
    </ContentSection>
  </template>
</template>

<style scoped>
input {
  width: 160px;
  margin-left: auto;
}
</style>
