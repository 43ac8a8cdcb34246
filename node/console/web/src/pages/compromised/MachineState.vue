<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatLogTime } from './checks'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import { formatCount } from '../../words/format'
import { localizedWording } from '../../words/wording'

/** What started by itself and what was running on a machine when its evidence was collected. */
defineProps<{ machine: Schemas['CheckedMachine'] }>()
const { t } = useI18n()
const columns = computed(() => [
  { label: t('kept_checks.machine.time'), width: '180px' },
  { label: t('compromised.column.account'), width: '16%' },
  t('kept_checks.machine.item'),
])
</script>

<template>
  <ContentSection class="machine-state" :title="t('kept_checks.machine.title', { name: machine.host || machine.file })">
    <p v-if="machine.copy" translate="no">
      {{ joinParts(t('kept_checks.machine.copy'), machine.release, ...(machine.addresses ?? [])) }}
    </p>
    <p v-else>
      <span translate="no">{{ joinParts(machine.release, ...(machine.addresses ?? []), machine.account) }}</span>
      · {{ t('kept_checks.machine.collected', { time: formatLogTime(machine.collected) }) }}
      <span v-if="!machine.admin" class="warn">· {{ t('kept_checks.machine.not_admin') }}</span>
    </p>
    <p v-if="!machine.copy" :class="machine.intact ? 'note' : 'warn'">{{ localizedWording(machine.integrity) }}</p>
    <details v-for="group in machine.inventory" :key="group.kind">
      <summary>
        {{ localizedWording(group.title) }} · {{ formatCount(group.count) }}
        <span v-if="group.items.length < group.count" class="note">
          {{ t('kept_checks.machine.newest', { n: formatCount(group.items.length) }) }}
        </span>
      </summary>
      <DataTable v-slot="{ row }" :columns :rows="group.items">
        <td>{{ formatLogTime(row.time) }}</td>
        <td translate="no">{{ row.account }}</td>
        <td>
          <span class="mono" translate="no">{{ row.text }}</span>
          <p v-if="row.remark" class="note">{{ localizedWording(row.remark) }}</p>
        </td>
      </DataTable>
    </details>
  </ContentSection>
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
