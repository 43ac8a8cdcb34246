<script setup lang="ts">
import { Download } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { loadHostsForExport, toHostRows, type HostQuery } from './spreadsheet'
import { toCsv } from '../../csv'
import { download, useAction } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'
import { formatCount } from '../../words/format'

/** Saves the hosts that pass a filter, with their facts, as a spreadsheet. */
const { query } = defineProps<{ query: HostQuery }>()
const { t } = useI18n()
const { run, error } = useAction()

async function exportCsv() {
  const { hosts, total } = await loadHostsForExport(query)
  download('hosts.csv', new Blob([toCsv(toHostRows(hosts))], { type: 'text/csv' }))
  toast(t('host_export.done', { n: formatCount(hosts.length), all: formatCount(total) }))
}
</script>

<template>
  <button class="button" @click="run(exportCsv)">
    <Download class="icon" aria-hidden="true" />
    {{ t('alerts.export') }}
  </button>
  <ErrorMessage :text="error" />
</template>
