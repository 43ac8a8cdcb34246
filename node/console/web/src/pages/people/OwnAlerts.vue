<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOwnAlerts } from './own-alerts'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatTime, formatCount, formatNames } from '../../words/format'

/** The alerts about the networks and assets of the user's unit, a page at a time. */
const { t, locale } = useI18n()
const { own, error, busy, search, pageNumber, showNextPage, showPreviousPage } = useOwnAlerts()

/** A single address is shown without its /32 or /128. */
const networks = computed(() => own.value?.networks.map((n) => n.replace(/^([\d.]+)\/32$|\/128$/, '$1')) ?? [])
const emptyText = computed(() => {
  if (!networks.value.length) return t('me.no_networks')
  return t(search.value ? 'me.no_match' : 'me.no_alerts')
})
</script>

<template>
  <header class="head">
    <h2 class="region">{{ t('me.alerts') }}</h2>
    <span class="note clip">{{ formatNames(networks) }}</span>
    <input
      v-if="networks.length"
      v-model.lazy.trim="search"
      class="end"
      type="search"
      maxlength="200"
      :placeholder="t('me.find_alerts')"
      :aria-label="t('me.find_alerts')"
    />
  </header>
  <ErrorMessage :text="error" />
  <p v-if="own?.partial" class="notice warn">{{ t('me.alerts_partial') }}</p>
  <p v-if="own?.truncated" class="notice warn">{{ t('me.alerts_truncated', { at: formatTime(own.since) }) }}</p>
  <DataTable v-if="own?.alerts.length" v-slot="{ row: a }" :rows="own.alerts" row-key="id">
    <td class="second">{{ formatTime(a.time) }}</td>
    <td colspan="3">{{ (locale === 'zh' && a.msg_zh) || a.msg }}</td>
    <td colspan="2" class="second number">{{ a.source }} → {{ a.target }}</td>
  </DataTable>
  <p v-else-if="own && !own.partial" class="nothing">{{ emptyText }}</p>
  <p v-if="own && (own.next || pageNumber > 1)" class="pages inline second">
    <button class="button small" :disabled="busy || pageNumber === 1" @click="showPreviousPage">
      {{ t('editing.previous') }}
    </button>
    <button class="button small" :disabled="busy || !own.next" @click="showNextPage">{{ t('editing.next') }}</button>
    {{ t('me.alerts_page', { page: pageNumber, n: formatCount(own.total) }) }}
  </p>
</template>

<style scoped>
input {
  width: min(200px, 40%);
  height: 28px;
}
.notice,
.pages {
  padding: 6px 20px;
}
</style>
