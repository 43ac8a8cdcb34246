<script setup lang="ts" generic="Request, Answer extends { table?: Schemas['TableSummary'] }">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import ConfirmDialog from './ConfirmDialog.vue'
import TablePreview from './TablePreview.vue'
import { Problem, type Schemas } from '../api/client'
import { useAction } from '../load'
import type { Mapping, Preview } from '../preview'
import { errorDetailOf, describeError } from '../words/format'

/**
 * An import dialog: the options, the column mapping and a preview of the result. `store` receives only
 * `preview.checked`, which is the current request once it has been previewed without error.
 */
const { preview, store, storable } = defineProps<{
  title: string
  confirmLabel: string
  preview: Preview<Request, Answer>
  /** Whether the preview has anything to store. */
  storable: boolean
  danger?: boolean
  store: (request: Request) => Promise<unknown>
}>()
const columns = defineModel<Mapping>('columns', { required: true })
const emit = defineEmits<{ close: [] }>()
defineSlots<{ options(): unknown; default(props: { answer: Answer }): unknown }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const state = computed(() => {
  if (busy.value) return 'storing'
  if (preview.busy) return 'reading'
  return preview.error ? 'failed' : 'previewed'
})
const failure = computed(() => {
  const e = preview.error
  if (!e) return ''
  return e instanceof Problem && e.code === 'bad_request' ? errorDetailOf(e) : describeError(e)
})
watch(
  () => preview.checked,
  () => (error.value = ''),
)

function confirm() {
  const request = preview.checked
  if (request && storable) void run(() => store(request))
}
</script>

<template>
  <ConfirmDialog
    class="import"
    :title
    :confirm-label="confirmLabel"
    :danger
    :error="failure || error"
    :ready="!busy && !!preview.checked && storable"
    @confirmed="confirm"
    @cancel="emit('close')"
  >
    <p class="inline second">
      <span role="status">{{ t(`imports.${state}`) }}</span>
      <button v-if="preview.error" type="button" class="link" @click="preview.retry()">{{ t('imports.retry') }}</button>
    </p>
    <fieldset :disabled="busy">
      <TablePreview v-if="preview.answer?.table" v-model="columns" :table="preview.answer.table" />
      <slot name="options" />
      <slot v-if="preview.answer && !preview.error" :answer="preview.answer" />
    </fieldset>
  </ConfirmDialog>
</template>

<style scoped>
dialog.import {
  width: 760px;
  white-space: normal;
  overflow-wrap: anywhere;
}
fieldset {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 10px;
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
</style>
