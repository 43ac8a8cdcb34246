<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, take } from '../../api/client'
import { sum, tones } from '../../figures'
import { useLoad } from '../../load'
import Ranks from '../../parts/Ranks.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { count } from '../../words/say'
import { minute } from '../../words/time'
import { useFilter } from '../alerts/filter'

/** All alerts of the scope and span in the address, by business system. */
const { most } = defineProps<{ most: number }>()
const { t } = useI18n()
const { filter, range } = useFilter()
const { data, error } = useLoad((o) => take(client.GET('/api/v1/triage/systems', { ...o, params: { query: range() } })), {
  every: 30_000,
  watch: () => [filter.scope, filter.span],
})
const lines = computed(() => {
  const shown = (data.value?.systems ?? []).slice(0, most).map((s) => ({
    label: s.system === '-' ? t('by_system.none') : s.system,
    n: s.alerts,
    tone: tones[s.level - 1],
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
      <span v-if="data" class="note">{{ t('by_system.total', { n: count(data.alerts) }) }}</span>
    </h2>
    <ErrorMessage :text="error" />
    <p v-if="data?.partial" class="warn">{{ t('threats.partial', { at: minute(data.partial) }) }}</p>
    <Ranks :lines />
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
