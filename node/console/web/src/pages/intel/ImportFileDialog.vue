<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import ImportResult from './ImportResult.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { readAsBase64 } from '../../load'
import ImportDialog from '../../parts/ImportDialog.vue'
import { usePreview } from '../../preview'
import { toast } from '../../toast'

/** Imports a threat intelligence file. It first previews the changes and the parts that cannot be read. */
const { file } = defineProps<{ file: File }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const content = readAsBase64(file)
/** The default name of the intelligence source, derived from the file name. */
const source = file.name
  .split('.')[0]!
  .replace(/[^\p{L}\p{N}_-]+/gu, '-')
  .slice(0, 32)
/**
 * `as` is the type of the file: '' for a feed of indicators, 'warninglist' for harmless values, or 'sample' for a
 * malicious file. `replace` removes the source's earlier indicators that the file lacks. `share` reports the source's
 * indicators to the sites above.
 */
const options = reactive({ source, as: '' as Schemas['IntelImport']['as'], replace: false, share: false })

type Request = Omit<Schemas['IntelImport'], 'body'>
const send = async (request: Request) =>
  unwrap(client.POST('/api/v1/intel/import', { body: { ...request, file: file.name, body: await content } }))
/** `preview.columns` holds the user's assignment of spreadsheet columns to fields. */
const preview = usePreview(
  () => options,
  (request) => send({ ...request, trial: true }), // a trial stores nothing
)
async function store(request: Request) {
  await send(request)
  toast(t('intel.imported', { name: request.source }))
  emit('done')
  emit('close')
}
</script>

<template>
  <ImportDialog
    v-model:columns="preview.columns"
    :title="file.name"
    :confirm-label="t('intel.import')"
    :preview
    :storable="!preview.answer?.refusal"
    :danger="!!preview.answer?.removed"
    :store
    @close="emit('close')"
  >
    <template #options>
      <div class="pair">
        <label class="labelled">
          {{ t('intel.source') }}
          <input v-model.trim.lazy="options.source" name="source" required />
        </label>
        <label class="labelled">
          {{ t('intel.file_type.label') }}
          <select v-model="options.as" @change="preview.columns = {}">
            <option v-for="as in ['', 'warninglist', 'sample']" :key="as" :value="as">
              {{ t(`intel.file_type.${as || 'feed'}`) }}
            </option>
          </select>
        </label>
      </div>
      <label class="inline">
        <input v-model="options.replace" type="checkbox" />
        {{ t('intel.replace') }}
      </label>
      <label class="inline">
        <input v-model="options.share" type="checkbox" />
        {{ t('sharing.share_source') }}
      </label>
    </template>
    <template #default="{ answer }">
      <ImportResult :update="answer" />
    </template>
  </ImportDialog>
</template>

<style scoped>
.pair {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 12px;
}
</style>
