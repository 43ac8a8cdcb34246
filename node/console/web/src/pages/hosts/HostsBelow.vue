<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useScope } from '../../url-state'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { formatCount } from '../../words/format'
import { formatMinute } from '../../words/time'
import { scoreTone } from './hosts'
import ScoreTrend from './ScoreTrend.vue'

/** The host statistics reported by the sites below, worst score first. A fleet is the set of hosts of one site. */
const props = defineProps<{ fleets: Schemas['FleetFigures'][] }>()
const { t } = useI18n()
const { covers: isInScope } = useScope()
const rows = computed(() => props.fleets.filter((f) => f.trend && isInScope(f.site)).sort((a, b) => a.score - b.score))
/**
 * `poor` counts the hosts that score below 60, `in_use` those with a vulnerability in a running program, and `silent`
 * those whose agent has stopped reporting.
 */
const countFields = ['hosts', 'poor', 'in_use', 'isolated', 'silent'] as const
const columns = computed(() => [
  ...['site', 'score', 'trend'].map((c) => t(`hosts.column.${c}`)),
  ...[...countFields, 'at'].map((c) => ({ label: t(`hosts.column.${c}`), number: true })),
])
</script>

<template>
  <ContentSection class="below" :title="t('hosts.child_sites')" :note="t('hosts.child_sites_note')">
    <DataTable v-slot="{ row: f }" :columns :rows row-key="site">
      <td>{{ nameOf(f.site) }}</td>
      <td :class="scoreTone(f.score)">{{ f.score }}</td>
      <td><ScoreTrend :points="f.trend" small /></td>
      <td v-for="c in countFields" :key="c" class="number">{{ formatCount(f[c]) }}</td>
      <td class="number second">{{ formatMinute(f.at) }}</td>
    </DataTable>
  </ContentSection>
</template>
