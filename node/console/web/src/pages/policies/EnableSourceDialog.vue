<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { licenceOf, titleOf } from './updates'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'

/** Enables an update source, after it has shown the address and the licence. */
const { source } = defineProps<{ source: Schemas['UpdateSource'] }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()

async function enable() {
  const params = { path: { name: source.name } }
  await unwrap(client.POST('/api/v1/updates/sources/{name}', { params, body: { enabled: true } }))
  emit('done')
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('updates.confirm_enable', { name: titleOf(source) })"
    :consequences="[
      t('updates.download_note', { url: source.url ?? '—', n: source.hours }),
      t(source.at_once || source.kind === 'indicators' ? 'updates.immediate_note' : 'updates.staged_note'),
      ...(source.licence ? [`${t('updates.licence')}: ${licenceOf(source)}`] : []),
    ]"
    :confirm-label="t('updates.enable')"
    :ready="!busy"
    :error
    @confirmed="run(enable)"
    @cancel="emit('close')"
  />
</template>
