<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { dropHostFieldWarning, listActivityCharts } from './activity'
import { resolveWindow } from './charts'
import DashboardPanel from './DashboardPanel.vue'
import TimeRangeMenu from '../search/TimeRangeMenu.vue'
import PageHeader from '../../parts/PageHeader.vue'
import { useParam, useScope } from '../../url-state'

/** What the stored records say about one host or account. It needs no alert and no entry among the assets. */
const { subject, name } = defineProps<{ subject: 'host' | 'account'; name: string }>()
const { t } = useI18n()
const { scope } = useScope()
const span = useParam('span', '24h')
const from = useParam('from')
const to = useParam('to')
const period = computed(() => resolveWindow({ span: span.value, from: from.value, to: to.value, scope: scope.value }))
const charts = computed(() => listActivityCharts(subject, name))
const crumbs = computed(() => [{ text: t('rail.search'), to: '/search' }, { text: t(`activity.${subject}`) }])
</script>

<template>
  <div>
    <PageHeader :title="name" :crumbs verbatim>
      {{ t('activity.about') }}
      <template #end>
        <TimeRangeMenu v-model:span="span" v-model:from="from" v-model:to="to" />
      </template>
    </PageHeader>
    <h2 class="visually-hidden">{{ t(`activity.${subject}`) }}</h2>
    <div class="panels">
      <DashboardPanel
        v-for="{ id, chart } in charts"
        :key="id"
        :panel="{ title: t(`activity.chart.${id}`), chart }"
        :period
        :filter-warnings="subject === 'host' ? dropHostFieldWarning : undefined"
        first
        last
      />
    </div>
  </div>
</template>

<style scoped src="./panels.css"></style>
<style scoped>
.panels {
  margin-top: 12px;
}
</style>
