<script setup lang="ts">
import { Download, Undo2 } from '@lucide/vue'
import { ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import DirectoryImport from './DirectoryImport.vue'
import type { Entries } from './dispatch'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { download, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import FilePicker from '../../parts/FilePicker.vue'
import ImportRemarks from '../../parts/ImportRemarks.vue'
import TemplateMenu from '../../parts/TemplateMenu.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'
import type { Language } from '../../words'

/**
 * The buttons that import and export one `kind` of directory entries as a table, and that undo an import. `below` is
 * the code of a lower site whose entries are being shown. Such entries can only be exported.
 */
const { kind, below } = defineProps<{ kind: Entries; below?: string }>()
const emit = defineEmits<{ done: [] }>()
const { t, locale } = useI18n()
const { run, error } = useAction()
const { run: runUndo, busy: undoing, error: undoError } = useAction()
const file = shallowRef<File>()
const confirmingUndo = ref(false)
/** The result of an undo that left some entries unchanged (`refused`). */
const partialUndo = shallowRef<Schemas['DirectoryUndone']>()

/**
 * Reports an import's result. `bad` counts the invalid rows, and `undo` is the ID with which the import can be undone.
 */
function finishImport({ added, changed, bad, undo: id }: Schemas['DirectoryImported']) {
  const importedKind = kind // the page may show another kind by the time of the undo
  file.value = undefined
  toast(
    t(bad ? 'editing.imported_partly' : 'editing.imported', { n: added + changed, bad }),
    id ? () => undo(importedKind, id) : undefined,
  )
  emit('done')
}
function askToUndo() {
  confirmingUndo.value = true
  undoError.value = ''
}
/** Undoes the import with the given ID, or else the latest import. */
async function undo(importedKind: Entries, id?: string) {
  const undone = await unwrap(client.POST(`/api/v1/directory/${importedKind}/import/undo`, { body: { id } }))
  confirmingUndo.value = false
  partialUndo.value = undone.refused ? undone : undefined
  toast(t(undone.refused ? 'editing.undo.partly' : 'editing.undo.done', undone))
  emit('done')
}
const undoLatest = () =>
  undo(kind).catch((e: unknown) => {
    if (!(e instanceof Problem && e.status === 404)) throw e
    undoError.value = t('editing.undo.none')
  })
async function exportTable(format: 'xlsx' | 'csv') {
  const body = { format, site: below, language: locale.value as Language }
  const exported: unknown = await unwrap(client.POST(`/api/v1/directory/${kind}/export`, { body, parseAs: 'blob' }))
  download(`${t(`editing.entries.${kind}`)}${below ?? ''}.${format}`, exported as Blob)
}
</script>

<template>
  <ErrorMessage :text="error" />
  <template v-if="!below">
    <FilePicker @picked="file = $event">{{ t('editing.import') }}</FilePicker>
    <button
      type="button"
      class="tool"
      :aria-label="t('editing.undo.latest')"
      :title="t('editing.undo.latest')"
      @click="askToUndo"
    >
      <Undo2 class="icon" aria-hidden="true" />
    </button>
    <TemplateMenu :path="`/api/v1/directory/${kind}/template`" />
  </template>
  <DropdownMenu class="button small">
    <template #button>
      <Download class="icon" aria-hidden="true" />
      {{ t('editing.export') }}
    </template>
    <p class="note">{{ below ? t('editing.export_child', { site: below }) : t('editing.export_own') }}</p>
    <button @click="run(() => exportTable('xlsx'))">Excel (XLSX)</button>
    <button @click="run(() => exportTable('csv'))">CSV</button>
  </DropdownMenu>
  <DirectoryImport v-if="file" :key="kind" :kind :file @done="finishImport" @close="file = undefined" />
  <ConfirmDialog
    v-if="confirmingUndo"
    :title="t('editing.undo.latest')"
    :consequences="[t('editing.undo.scope', { kind: t(`editing.entries.${kind}`) }), t('editing.undo.effect')]"
    :confirm-label="t('word.undo')"
    :error="undoError"
    :ready="!undoing"
    danger
    @confirmed="runUndo(undoLatest)"
    @cancel="confirmingUndo = false"
  />
  <ConfirmDialog
    v-if="partialUndo"
    :title="t('editing.undo.partly', partialUndo)"
    :confirm-label="t('word.close')"
    @confirmed="partialUndo = undefined"
    @cancel="partialUndo = undefined"
  >
    <ImportRemarks
      v-slot="{ row: r }"
      :rows="partialUndo.refusals"
      :total="partialUndo.refused"
      :label="t('editing.undo.partly', partialUndo)"
    >
      <span :title="r.text">{{ t(`editing.undo.refusal.${r.code}`, r) }}</span>
    </ImportRemarks>
  </ConfirmDialog>
</template>

<style scoped>
dialog {
  white-space: normal;
}
</style>
