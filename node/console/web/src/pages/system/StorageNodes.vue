<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import Meter from '../../parts/Meter.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { translateServerText } from '../../words/node'
import { formatBytes } from '../../words/format'

/** The storage nodes that keep the site's events. It renders nothing if the site's own nodes keep them. */
const { t } = useI18n()
const { data } = useLoad((o) => unwrap(client.GET('/api/v1/storage-nodes', { ...o })), { every: 5000 })
</script>

<template>
  <ContentSection v-if="data?.length" class="dense" :title="t('availability.storage_nodes')">
    <DataTable
      v-slot="{ row: n }"
      :columns="[t('availability.address'), t('availability.disk')]"
      :rows="data"
      row-key="address"
    >
      <td>{{ n.address }}</td>
      <td v-if="n.up">
        <span class="inline">
          <Meter
            :fraction="1 - n.free_bytes / (n.size_bytes || 1)"
            :tone="n.free_bytes > n.size_bytes / 5 ? 'low' : 'medium'"
          />
          <span class="note">{{ formatBytes(n.size_bytes - n.free_bytes) }} / {{ formatBytes(n.size_bytes) }}</span>
        </span>
      </td>
      <td v-else class="bad">{{ t('availability.node_down', { why: translateServerText(n.error ?? '') }) }}</td>
    </DataTable>
  </ContentSection>
</template>
