<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatIndicatorKind } from './intel'
import { policyLink } from '../policies/policy'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { hasRight } from '../../session'
import { nameOf } from '../../tree'

/**
 * A table of the threat indicators that a site (`issuer`) has distributed in a policy. They raise alerts, and can be
 * changed only by editing that policy, so each row links to it.
 */
defineProps<{ rows: Schemas['IntelIssuedIndicator'][] }>()
const { t } = useI18n()
const columns = computed(() => [
  t('intel.indicator'),
  t('intel.issued.name'),
  t('intel.issued.policy'),
  { label: t('rail.alerts'), width: '110px' },
])
</script>

<template>
  <DataTable v-slot="{ row: r }" class="issued" :columns :rows :row-key="(r) => `${r.issuer}/${r.policy}/${r.line}`">
    <td class="clip" :title="r.value">
      {{ r.value }}
      <span class="note">{{ formatIndicatorKind(r) }}</span>
    </td>
    <td class="clip second">{{ r.name || '—' }}</td>
    <td class="clip">
      <OptionalLink
        :to="hasRight('policies') ? policyLink({ issuer: r.issuer, kind: 'indicators', name: r.policy }) : undefined"
      >
        {{ nameOf(r.issuer) }} · {{ r.policy }}
      </OptionalLink>
    </td>
    <td>
      <RouterLink :to="{ path: '/alerts', query: { q: r.value.slice(0, 200) } }">{{ t('assets.alerts') }}</RouterLink>
    </td>
  </DataTable>
</template>

<style scoped>
.issued {
  table-layout: fixed;
}
</style>
