<script setup lang="ts" generic="T extends object">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Option } from './dispatch'
import MultiSelect from './MultiSelect.vue'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'

export interface Field {
  name: string
  /**
   * Without a type the field is a text input, or a select if it has options. `list` is an array that is edited as
   * comma-separated text, `long` is a text area, and `several` is a multiple choice among the options.
   */
  type?: 'checkbox' | 'date' | 'email' | 'list' | 'long' | 'number' | 'password' | 'several' | 'tel' | 'time'
  options?: Option[]
  required?: boolean
  wide?: boolean
  example?: string
}

/**
 * A form that edits a copy of `value`. The label of each field is the translation `labelGroup.NAME`. If saving fails,
 * the dialog stays open and keeps the input. `done` is emitted after every attempt, so that the page can reload.
 */
const props = defineProps<{
  title: string
  labelGroup: string
  value: Partial<T>
  fields: Field[] | ((draft: T) => Field[])
  save: (draft: T) => Promise<unknown>
  remove?: () => Promise<unknown>
  confirmLabel?: string
  help?: string
}>()
const emit = defineEmits<{ close: []; done: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const draft = reactive(JSON.parse(JSON.stringify(props.value)))
const shown = computed(() => (Array.isArray(props.fields) ? props.fields : props.fields(draft)))
const confirmingRemoval = ref(false)

const listFieldNames = shown.value.filter((f) => f.type === 'list').map((f) => f.name)
for (const name of listFieldNames) draft[name] = draft[name]?.join(', ') ?? ''
const editedValue = (): T => ({
  ...draft,
  ...Object.fromEntries(listFieldNames.map((name) => [name, draft[name].split(/[,，、;；]/)])),
})

async function runAndClose(action: () => Promise<unknown>, message: string) {
  const succeeded = await run(action)
  emit('done') // also after a refusal, which may be due to a change that the page has not loaded
  if (!succeeded) return
  toast(message)
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    class="edit"
    :title="title"
    :confirm-label="confirmLabel ?? t('editing.save')"
    :error="error"
    :ready="!busy"
    @confirmed="runAndClose(() => save(editedValue()), t(confirmLabel ? 'editing.done' : 'editing.saved'))"
    @cancel="emit('close')"
  >
    <p v-if="help" class="second">{{ help }}</p>
    <div class="fields">
      <template v-for="f in shown" :key="f.name">
        <div v-if="f.type === 'several'" class="labelled second wide">
          {{ t(`${labelGroup}.${f.name}`) }}
          <MultiSelect v-model="draft[f.name]" :label="t(`${labelGroup}.${f.name}`)" :options="f.options!" />
        </div>
        <label v-else-if="f.type === 'checkbox'" class="inline wide">
          <input v-model="draft[f.name]" type="checkbox" />
          {{ t(`${labelGroup}.${f.name}`) }}
        </label>
        <label v-else class="labelled" :class="{ wide: f.wide || f.type === 'long' }">
          {{ t(`${labelGroup}.${f.name}`) }}
          <select v-if="f.options" v-model="draft[f.name]" :name="f.name" :required="f.required">
            <option v-if="!f.required" :value="undefined">—</option>
            <option v-for="o in f.options" :key="o.value" :value="o.value">{{ o.label }}</option>
          </select>
          <textarea
            v-else-if="f.type === 'long'"
            v-model="draft[f.name]"
            rows="3"
            :name="f.name"
            :required="f.required"
            :placeholder="f.example"
          />
          <input
            v-else-if="f.type === 'password'"
            v-model="draft[f.name]"
            type="password"
            :name="f.name"
            autocomplete="new-password"
          />
          <input
            v-else
            v-model="draft[f.name]"
            :type="f.type === 'list' ? 'text' : f.type"
            :name="f.name"
            :required="f.required"
            :placeholder="f.example"
            autocomplete="off"
          />
        </label>
      </template>
    </div>
    <slot :draft="draft as T" />
    <button
      v-if="remove"
      type="button"
      class="button danger remove"
      @click="confirmingRemoval ? runAndClose(remove, t('editing.removed')) : (confirmingRemoval = true)"
    >
      {{ t(confirmingRemoval ? 'editing.confirm_remove' : 'editing.remove') }}
    </button>
  </ConfirmDialog>
</template>

<style scoped>
dialog.edit {
  width: 600px;
}
.edit :deep(form) {
  position: relative;
}
.fields {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 10px 16px;
}
.wide {
  grid-column: 1 / -1;
  margin: 0;
}
.remove {
  position: absolute;
  bottom: 20px;
  left: 20px;
}
</style>
