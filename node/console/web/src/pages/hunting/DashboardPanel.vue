<script setup lang="ts">
import { Ellipsis } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { linkToSearch, runChart, titleOfPanel, type ChartWindow, type Panel } from './charts'
import ChartView from './ChartView.vue'
import type { Schemas } from '../../api/client'
import { useLoad } from '../../load'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** One chart on a dashboard, with the menu that changes it. */
const { panel, period, filterWarnings } = defineProps<{
  panel: Panel
  period: ChartWindow
  filterWarnings?: (warnings: Schemas['QueryWarning'][]) => Schemas['QueryWarning'][]
  editable?: boolean
  first: boolean
  last: boolean
}>()
const emit = defineEmits<{ rename: []; move: [by: number]; remove: [] }>()
const { t } = useI18n()
const { data, error, busy, reload } = useLoad(
  async (o) => {
    const result = await runChart(panel.chart, period, o)
    if (filterWarnings) result.answer.warnings = filterWarnings(result.answer.warnings ?? [])
    return result
  },
  { watch: () => [panel.chart, period] },
)
const title = computed(() => titleOfPanel(panel))
const searchLink = computed(() => {
  const { expr, store } = panel.chart
  return linkToSearch({ expr, store, since: period.since!, until: period.until! }, period.scope)!
})
</script>

<template>
  <section class="dashboard-panel" :aria-label="title" :aria-busy="busy">
    <header class="spread">
      <h3 class="region clip" :title translate="no">{{ title }}</h3>
      <DropdownMenu class="tool second" :label="t('dashboards.panel_menu', { title })">
        <template #button><Ellipsis class="icon" /></template>
        <RouterLink class="plain" :to="searchLink">{{ t('hunts.open_search') }}</RouterLink>
        <template v-if="editable">
          <button @click="emit('rename')">{{ t('dashboards.rename') }}…</button>
          <button v-if="!first" @click="emit('move', -1)">{{ t('dashboards.move_earlier') }}</button>
          <button v-if="!last" @click="emit('move', 1)">{{ t('dashboards.move_later') }}</button>
          <button @click="emit('remove')">{{ t('dashboards.remove_panel') }}</button>
        </template>
      </DropdownMenu>
    </header>
    <template v-if="error && !busy">
      <ErrorMessage :text="error" />
      <button class="button small" @click="reload">{{ t('charts.retry') }}</button>
    </template>
    <ChartView v-else-if="data && !busy" :result="data" :kind="panel.chart.kind" :title :scope="period.scope" />
    <p v-else class="second">{{ t('charts.loading') }}</p>
  </section>
</template>

<style scoped>
.dashboard-panel {
  min-width: 0;
  min-height: 290px;
  padding: 10px 14px 12px;
  border: 1px solid var(--line);
  border-radius: 8px;
}
header {
  margin-bottom: 4px;
}
</style>
