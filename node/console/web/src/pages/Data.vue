<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useEnumParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { timeRangeHours } from './alerts/filter'
import Catalog from './data/Catalog.vue'
import Classes from './data/Classes.vue'
import Posture from './data/Posture.vue'
import Sources from './data/Sources.vue'
import { optionsOf } from './dispatch/dispatch'

/** Government data: its security posture, catalogue, sources and classes. */
const { t } = useI18n()
const { scope } = useScope()
const views = ['posture', 'assets', 'sources', 'classes'] as const
const view = useEnumParam<string>('view', views)
const span = useEnumParam<string>('span', ['7d', '24h', '30d'])
const query = () => ({
  scope: scope.value || undefined,
  days: timeRangeHours[span.value as keyof typeof timeRangeHours] / 24,
})
const {
  data: posture,
  error,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/data/posture', { ...o, params: { query: query() } })), {
  every: 3000,
  watch: query,
})
const { data: classes, error: loadError } = useLoad((o) => unwrap(client.GET('/api/v1/data/classes', o)), {
  every: 30_000,
})
</script>

<template>
  <div class="data">
    <Tabs />
    <div class="bar">
      <SegmentedControl v-model="view" :label="t('editing.show')" :options="optionsOf('data.view', views)" />
      <SegmentedControl
        v-if="view === 'posture'"
        v-model="span"
        class="push"
        :label="t('word.time')"
        :options="optionsOf('data.time_range', ['24h', '7d', '30d'])"
      />
    </div>
    <ErrorMessage :text="error || loadError" />
    <div v-if="posture && classes" class="view">
      <Posture v-if="view === 'posture'" :posture="posture" :classes="classes" :span="span" />
      <Catalog v-else-if="view === 'assets'" :classes="classes" />
      <Sources v-else-if="view === 'sources'" :summaries="posture.sources" @done="reload" />
      <Classes v-else :classes="classes" />
    </div>
  </div>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.data {
  display: flex;
  flex-direction: column;
  height: 100%;
}
.view {
  flex: 1 1 0;
  min-height: 0;
}
</style>
