<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { summarizeIndicator, indicatorLink } from './intel'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { formatNames } from '../../words/format'

/**
 * The intelligence store's verdict on a value, such as an address or a domain, for use on other pages. It lists the
 * matching indicators (`entries`), and then the `candidates`: indicators that sites below have reported, and on which
 * this site has not decided yet. The slot is shown if no indicator matches.
 */
const { value } = defineProps<{ value: string }>()
const { t } = useI18n()
const { data, error } = useLoad(
  (o) => unwrap(client.POST('/api/v1/intel/lookup', { ...o, body: { values: [value] } })),
  { watch: () => value },
)
</script>

<template>
  <ErrorMessage :text="error" />
  <p v-for="e in data?.[0]?.entries" :key="e.key" class="spread">
    <RouterLink :to="indicatorLink(e.key)">
      {{ e.value }} · {{ summarizeIndicator(e) }}{{ e.actor ? ` · ${e.actor}` : '' }}
    </RouterLink>
    <span :class="e.state === 'active' ? 'bad' : 'second'">
      {{ t('intel.field.confidence') }} {{ e.confidence ?? 0 }} · {{ t(`intel.state.${e.state}`) }}
    </span>
  </p>
  <p v-for="c in data?.[0]?.candidates?.filter((c) => c.state === 'new')" :key="c.key" class="spread">
    <RouterLink :to="{ path: '/intel/candidates', query: { q: c.value, key: c.key } }">
      {{ c.value }} · {{ formatNames(c.reports.map((r) => nameOf(r.origin))) }}
    </RouterLink>
    <span class="second">{{ t('sharing.state.new') }}</span>
  </p>
  <slot v-if="data?.[0]?.entries.length === 0" />
</template>
