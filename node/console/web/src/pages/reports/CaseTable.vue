<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import LevelFlag from '../../parts/LevelFlag.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { formatDateTime } from '../../words/time'
import { localizedWording } from '../../words/wording'

/**
 * Lists the cases behind one number of a statistical report. `all` is that number, and `items` may hold only the first
 * of the cases. If `linked` is set, each case number links to its case.
 */
const { items = [], all = 0 } = defineProps<{ items?: Schemas['StatsItem'][]; all?: number; linked?: boolean }>()
const { t } = useI18n()
const columns = computed(() => ['number', 'title', 'unit', 'opened', 'stage'].map((c) => t(`periodic.column.${c}`)))
</script>

<template>
  <DataTable v-if="items.length" v-slot="{ row: i }" class="report-table" :columns :rows="items" row-key="number">
    <td>
      <OptionalLink :to="linked ? `/${i.kind}s/${i.number}` : undefined">{{ i.number }}</OptionalLink>
    </td>
    <td class="words title-cell">
      <span class="inline">
        <LevelFlag v-if="i.level" :level="i.level.rank" :warning="i.kind === 'warning'" />
        {{ i.title }}
      </span>
    </td>
    <td class="words">{{ i.unit }}</td>
    <td>{{ formatDateTime(i.opened).slice(5, 10) }}</td>
    <td>
      {{ localizedWording(i.stage) }}
      <span v-if="i.late" class="bad">{{ t('periodic.measure.late') }}</span>
    </td>
  </DataTable>
  <p v-if="all > items.length" class="note">{{ t('periodic.showing_first', { n: items.length, all }) }}</p>
</template>

<style src="./report.css"></style>
<style scoped>
.title-cell .inline {
  vertical-align: middle;
}
td.title-cell {
  width: 44%;
}
</style>
