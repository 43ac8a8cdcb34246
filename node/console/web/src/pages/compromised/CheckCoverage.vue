<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import { localizedWording } from '../../words/wording'

/** The websites, containers and logs of a checked host, and how far each was examined. */
defineProps<{ host: Schemas['CheckedHost'] }>()
const { t } = useI18n()
const maxUnfoldedRows = 12
const columns = computed(() => [
  { label: t('kept_checks.coverage.state'), width: '22%' },
  t('kept_checks.coverage.name'),
  { label: t('kept_checks.coverage.remark'), width: '32%' },
])
</script>

<template>
  <details v-if="host.coverage && host.sources" :open="!host.complete || host.sources.length <= maxUnfoldedRows">
    <summary :class="{ warn: !host.complete }">{{ localizedWording(host.coverage) }}</summary>
    <DataTable v-slot="{ row }" :columns :rows="host.sources">
      <td :class="{ warn: row.gap }">{{ localizedWording(row.title) }}</td>
      <td translate="no">
        <span class="mono">{{ row.name }}</span>
        <p v-if="row.origin" class="note">{{ t('kept_checks.coverage.origin', { name: row.origin }) }}</p>
      </td>
      <td>{{ localizedWording(row.remark) }}</td>
    </DataTable>
  </details>
</template>

<style scoped>
summary {
  padding-block: 4px;
  cursor: pointer;
}
td {
  padding-block: 8px;
  overflow-wrap: anywhere;
  white-space: normal;
}
</style>
