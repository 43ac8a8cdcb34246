<script setup lang="ts">
import { computed, onBeforeUnmount, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SearchState } from './search'
import { client, unwrap } from '../../api/client'
import { download, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import Choice from '../../parts/Choice.vue'
import Progress from '../../parts/Progress.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf } from '../../tree'
import { formatCount, formatNames } from '../../words/format'

/** Exports all results as a file. A file cannot show which sites are missing, so the export is refused while any is. */
const { q } = defineProps<{ q: SearchState }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const formats = [
  { value: 'csv', label: 'CSV' },
  { value: 'jsonl', label: 'JSON Lines' },
  { value: 'parquet', label: 'Parquet' },
] as const
const wish = reactive({ format: 'csv' as (typeof formats)[number]['value'], clear: false, why: '' })
const gap = computed(() =>
  q.missing.length ? t('search.export.gap', { sites: formatNames(q.missing.map((s) => nameOf(s.site))) }) : '',
)
const writing = new AbortController()
onBeforeUnmount(() => writing.abort())

async function write() {
  const name = `${q.store}.${wish.format}`
  const body = { ...q.asked!, ...wish, all: true, excel: wish.format === 'csv' }
  download(
    name,
    (await unwrap(client.POST('/api/v1/events/export', { body, parseAs: 'blob', signal: writing.signal }))) as Blob,
  )
  toast(t('search.export.done', { name }))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('search.export.title', { n: formatCount(q.result?.matched) })"
    :then="[t('search.export.audited')]"
    :verb="t('search.export.verb')"
    :error="gap || error"
    :ready="!gap"
    @yes="run(write)"
    @no="emit('close')"
  >
    <p><Choice v-model="wish.format" :options="formats" :label="t('search.export.format')" /></p>
    <label v-if="hasRight('raw') && q.store !== 'alerts'" class="inline">
      <input v-model="wish.clear" type="checkbox" />
      {{ t('search.export.clear') }}
    </label>
    <label class="labelled">
      {{ t('search.why') }}
      <input v-model.trim="wish.why" :required="wish.clear" maxlength="500" />
    </label>
    <Progress v-if="busy" :title="t('search.export.writing')" />
  </ConfirmDialog>
</template>
