<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { accountOf, startOfLastDays, type TraceQuery } from './trace-query'
import { client, unwrap, type Alert, type Schemas } from '../../api/client'
import { useLoad, type CallOptions } from '../../load'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf, tree } from '../../tree'
import { formatTime, formatCount, alertTitle } from '../../words/format'

/**
 * The side panel of one monitored business system: its activity, its newest alerts, and the form that starts a trace. A
 * trace finds out who accessed which data. It can only be started at the system's own site. `system.acts` counts
 * operations, `system.rows` counts the data rows that they read, and `system.sensitive` the sensitive ones among those.
 */
const { system, days } = defineProps<{ system: Schemas['BusinessSystem']; days: number }>()
defineEmits<{ trace: [TraceQuery] }>()
const { t, locale } = useI18n()
const isOwnSystem = computed(() => system.site === tree.root?.site)

async function loadAlerts(o: CallOptions) {
  const q = `rule.metadata.business_system:${JSON.stringify(system.name)}`
  const page = await unwrap(
    client.GET('/api/v1/alerts', {
      ...o,
      params: { query: { q, origin: system.site, since: startOfLastDays(days), newest: true, limit: 50 } },
    }),
  )
  // The search also matches longer names that contain this name as a word, so keep only exact matches.
  return page.alerts.filter((a) => a.metadata?.business_system?.includes(system.name))
}
const { data, error } = useLoad(loadAlerts, { every: 60_000, watch: () => [days, system.alerts] })
const titleWithoutSystem = (a: Alert) => alertTitle(a).replace(`${system.title}：`, '').replace(`${system.title}: `, '')
const formatActor = (a: Alert) => [accountOf(a.entity), a.src_ip].filter(Boolean).join(' · ')
const reasonOf = (a: Alert) => a.metadata?.[locale.value === 'zh' ? 'why_zh' : 'why']?.join(' ')

/** A trace starts from a leaked value ("clue"), an account or an address. */
const traceStartKinds = ['clue', 'account', 'address'] as const
const traceStartKind = ref<(typeof traceStartKinds)[number]>('clue')
const text = ref('')
</script>

<template>
  <ContentSection>
    <p class="second">{{ nameOf(system.site) }} · {{ system.name }}</p>
    <h2 class="title">{{ system.title }}</h2>
    <p class="second">
      {{
        t('business.system_summary', {
          acts: formatCount(system.acts),
          rows: formatCount(system.rows),
          sensitive: formatCount(system.sensitive),
        })
      }}
    </p>
  </ContentSection>
  <ContentSection :title="t('business.trace.title')">
    <template v-if="isOwnSystem" #end>
      <SegmentedControl
        v-model="traceStartKind"
        :label="t('business.trace.start')"
        :options="traceStartKinds.map((value) => ({ value, label: t(`business.trace.by.${value}`) }))"
      />
    </template>
    <form v-if="isOwnSystem" class="spread" @submit.prevent="$emit('trace', { [traceStartKind]: text })">
      <input
        v-model.trim="text"
        required
        autocomplete="off"
        :aria-label="t(`business.trace.hint.${traceStartKind}`)"
        :placeholder="t(`business.trace.hint.${traceStartKind}`)"
      />
      <button class="button main">{{ t('business.trace.find') }}</button>
    </form>
    <p v-else class="second">{{ t('business.trace.other_site', { site: nameOf(system.site) }) }}</p>
  </ContentSection>
  <ContentSection :title="t('business.latest_alerts')">
    <ErrorMessage :text="error" />
    <p v-if="data && !data.length" class="second">{{ t('business.no_anomalies') }}</p>
    <div v-for="a in data" :key="a.id" class="alert">
      <SeverityIcon :severity="a.level" />
      <div>
        <RouterLink class="plain" :to="`/alerts/${a.id}`">
          <b>{{ titleWithoutSystem(a) }}</b>
        </RouterLink>
        <p class="second">{{ reasonOf(a) }}</p>
        <p class="note">{{ formatTime(a.time) }} {{ formatActor(a) }}</p>
      </div>
      <button v-if="isOwnSystem && a.events?.length" class="button small" @click="$emit('trace', { alert: a.id })">
        {{ t('business.trace.title') }}
      </button>
    </div>
  </ContentSection>
</template>

<style scoped>
.alert {
  display: grid;
  grid-template-columns: 36px minmax(0, 1fr) auto;
  align-items: baseline;
  gap: 8px;
  padding-block: 4px;
}
input {
  height: 30px;
}
</style>
