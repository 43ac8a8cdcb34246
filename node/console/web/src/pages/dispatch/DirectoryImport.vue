<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Entries } from './dispatch'
import { client, unwrap, type Schemas } from '../../api/client'
import { readAsBase64 } from '../../load'
import ImportDialog from '../../parts/ImportDialog.vue'
import ImportRemarks from '../../parts/ImportRemarks.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { usePreview } from '../../preview'
import { translateServerText, translateValue } from '../../words/node'

/** Previews the import of a table of units, persons or assets: the rows that it would add, replace and skip. */
const { kind, file } = defineProps<{ kind: Entries; file: File }>()
const emit = defineEmits<{ done: [Schemas['DirectoryImported']]; close: [] }>()
const { t } = useI18n()
const content = readAsBase64(file)
const options = reactive({ overwrite: false, clear_empty: false })

type Request = Omit<Schemas['TableImport'], 'content'>
const send = async (request: Request) =>
  unwrap(client.POST(`/api/v1/directory/${kind}/import`, { body: { ...request, content: await content } }))
/**
 * A `trial` request stores nothing. In its response (`preview.answer`), `bad` counts the rejected rows and `faults`
 * describes them.
 */
const preview = usePreview(
  () => options,
  (request) => send({ ...request, trial: true }),
)
const store = async (request: Request) => emit('done', await send(request))

const importedRowCount = computed(() => (preview.answer ? preview.answer.added + preview.answer.changed : 0))
/** A fault without a row number is about the column headings. */
const headingError = computed(() => preview.answer?.faults.find((f) => !f.row))
/** A row conflicts if it would make an existing entry describe something else. `overwrite` allows that. */
const hasConflicts = computed(() => preview.answer?.faults.some((f) => f.code === 'conflict'))
/** An empty cell keeps the stored value, unless `clear_empty` is set. */
const keepsOldValues = computed(() => preview.answer?.notes?.some((n) => n.code === 'kept'))
/** Translates the name of a column. The name column of persons has its own label. */
const columnLabel = (name: string) =>
  name && translateValue('entry', kind === 'persons' && name === 'name' ? 'person' : name)
</script>

<template>
  <ImportDialog
    v-slot="{ answer }"
    v-model:columns="preview.columns"
    :title="file.name"
    :confirm-label="t('editing.import_rows', { n: importedRowCount })"
    :preview
    :storable="importedRowCount > 0"
    :danger="options.overwrite || options.clear_empty"
    :store
    @close="emit('close')"
  >
    <ErrorMessage v-if="headingError" :text="translateServerText(headingError.text)" />
    <p v-else>
      {{ t('editing.preview_summary', { added: answer.added, changed: answer.changed, unchanged: answer.unchanged }) }}
    </p>
    <p v-for="n in answer.notes" :key="n.code" class="second">
      {{ t(`editing.import_note.${n.code}`, { n: n.count }) }}
    </p>
    <details v-if="answer.changes?.length" :open="options.overwrite || options.clear_empty">
      <summary>{{ t('editing.changes') }}</summary>
      <ImportRemarks v-slot="{ row: c }" :rows="answer.changes" :label="t('editing.changes')">
        {{
          t('editing.change', {
            name: c.name,
            column: columnLabel(c.column),
            from: c.from || t('editing.empty'),
            to: c.to || t('editing.empty'),
          })
        }}
      </ImportRemarks>
    </details>
    <template v-if="answer.bad && !headingError">
      <b class="bad">{{ t('editing.invalid_rows', { n: answer.bad }) }}</b>
      <ImportRemarks
        v-slot="{ row: f }"
        class="faults"
        :rows="answer.faults"
        :total="answer.bad"
        :label="t('editing.invalid_rows', { n: answer.bad })"
      >
        <span :title="f.text">
          {{ t(`editing.row_error.${f.code}`, { column: columnLabel(f.column), value: f.value, text: f.text }) }}
        </span>
      </ImportRemarks>
    </template>
    <label v-if="hasConflicts || options.overwrite" class="inline">
      <input v-model="options.overwrite" type="checkbox" name="overwrite" />
      {{ t('editing.overwrite') }}
    </label>
    <label v-if="keepsOldValues || options.clear_empty" class="inline">
      <input v-model="options.clear_empty" type="checkbox" name="clear_empty" />
      {{ t('editing.clear_empty') }}
    </label>
  </ImportDialog>
</template>
