<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import DataTable from './DataTable.vue'
import OptionalLink from './OptionalLink.vue'
import type { Place } from '../alert-stats'
import { formatCount } from '../words/format'

/**
 * Shows the places (child sites or network zones) of a map or a tier diagram as a table. A place's `load` counts its
 * alerts in the last hour, and `critical` its unclaimed groups of critical alerts.
 */
defineProps<{ places: Place[] }>()
const { t } = useI18n()
const columns = computed(() => [
  t('places.name'),
  t('places.link'),
  { label: t('places.alerts_last_hour'), number: true },
  { label: t('places.critical'), number: true },
])
</script>

<template>
  <DataTable v-slot="{ row: p }" class="places" :columns :rows="places" row-key="key">
    <td>
      <OptionalLink :to="p.to">{{ p.name }}</OptionalLink>
    </td>
    <td :class="{ bad: p.state === 'offline', warn: p.state === 'behind' }">
      {{ p.linkProblem || t('link_status.well') }}
    </td>
    <td class="number">{{ p.loading ? '…' : formatCount(p.load) }}</td>
    <td class="number" :class="{ bad: p.critical }">{{ p.critical ?? '—' }}</td>
  </DataTable>
</template>
