<script setup lang="ts">
import { computed, onBeforeUnmount, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SearchState } from './search'
import { client, unwrap } from '../../api/client'
import { download, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import Progress from '../../parts/Progress.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf } from '../../tree'
import { formatCount, formatNames } from '../../words/format'

/**
 * Exports all results of a search as a file. The export is refused if a site did not answer, because the file could not
 * show that its results are missing.
 */
const { search } = defineProps<{ search: SearchState }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const formats = [
  { value: 'csv', label: 'CSV' },
  { value: 'jsonl', label: 'JSON Lines' },
  { value: 'parquet', label: 'Parquet' },
] as const
/** `clear` leaves personal data unmasked, and `why` is the reason for the export. */
const options = reactive({ format: 'csv' as (typeof formats)[number]['value'], clear: false, why: '' })
/** `search.missing` lists the sites that did not answer in full. */
const missingSites = computed(() => search.missing.map((s) => s.site))
const consequences = computed(() => [
  t('search.export.audited'),
  ...(missingSites.value.length
    ? [t('search.export.incomplete', { sites: formatNames(missingSites.value.map((code) => nameOf(code))) })]
    : []),
])
const controller = new AbortController()
onBeforeUnmount(() => controller.abort())

async function exportResults() {
  const name = `${search.store}.${options.format}`
  // `all` ignores the query's row limit. `excel` adds a byte order mark to a CSV file, and writes Beijing time.
  // The download fails if a site is missing that the dialog has not named.
  const body = {
    ...search.lastRequest!,
    ...options,
    all: true,
    excel: options.format === 'csv',
    accept_missing: missingSites.value,
  }
  download(
    name,
    (await unwrap(client.POST('/api/v1/events/export', { body, parseAs: 'blob', signal: controller.signal }))) as Blob,
  )
  toast(t('search.export.done', { name }))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('search.export.title', { n: formatCount(search.result?.matched) })"
    :consequences
    :confirm-label="t('search.export.confirm')"
    :error
    @confirmed="run(exportResults)"
    @cancel="emit('close')"
  >
    <p><SegmentedControl v-model="options.format" :options="formats" :label="t('search.export.format')" /></p>
    <label v-if="hasRight('raw') && search.store !== 'alerts'" class="inline">
      <input v-model="options.clear" type="checkbox" />
      {{ t('search.export.unmasked') }}
    </label>
    <label class="labelled">
      {{ t('search.reason') }}
      <input v-model.trim="options.why" :required="options.clear" maxlength="500" />
    </label>
    <Progress v-if="busy" :title="t('search.export.generating')" />
  </ConfirmDialog>
</template>
