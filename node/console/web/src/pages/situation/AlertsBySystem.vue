<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { sum, levelTones } from '../../alert-stats'
import { useLoad } from '../../load'
import RankedBars from '../../parts/RankedBars.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatCount } from '../../words/format'
import { formatMinute } from '../../words/time'
import { useAlertFilter } from '../alerts/filter'

/**
 * A bar for each business system, with its number of alerts. The URL selects the sites (`scope`) and the time range
 * (`span`). The systems beyond the first `limit` share one last bar.
 */
const { limit } = defineProps<{ limit: number }>()
const { t } = useI18n()
const { filter, range } = useAlertFilter()
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/triage/systems', { ...o, params: { query: range() } })),
  {
    every: 30_000,
    watch: () => [filter.scope, filter.span],
  },
)
const lines = computed(() => {
  const shown = (data.value?.systems ?? []).slice(0, limit).map((s) => ({
    // The name "-" stands for the alerts that concern no registered system.
    label: s.system === '-' ? t('by_system.none') : s.system,
    n: s.alerts,
    tone: levelTones[s.level - 1],
    to: { path: '/alerts', query: { span: filter.span, system: s.system } },
  }))
  const rest = (data.value?.alerts ?? 0) - sum(shown.map((s) => s.n))
  return rest ? [...shown, { label: t('by_system.rest'), n: rest }] : shown
})
</script>

<template>
  <section>
    <h2 class="region">
      {{ t('by_system.title') }}
      <span v-if="data" class="note">{{ t('by_system.total', { n: formatCount(data.alerts) }) }}</span>
    </h2>
    <ErrorMessage :text="error" />
    <p v-if="data?.partial" class="warn">{{ t('threats.partial', { at: formatMinute(data.partial) }) }}</p>
    <RankedBars :lines />
  </section>
</template>

<style scoped>
h2 {
  margin-bottom: 8px;
}
h2 .note {
  margin-left: 8px;
  font-weight: 400;
}
</style>
