<script setup lang="ts" generic="T extends FormField">
import { useId } from 'vue'
import { useI18n } from 'vue-i18n'

export interface FormField {
  name: string
  label?: string
  /** Where the field's value came from, or who wrote it. */
  source?: string
  optional?: boolean
}

/**
 * The text fields of an official document, each with its label on the left and its source on the right. If `gaps` is
 * set, required fields that are empty are marked in red. The slot is rendered below each field.
 */
defineProps<{ fields: T[]; gaps?: boolean; readonly?: boolean }>()
const values = defineModel<Record<string, string>>({ required: true })
const emit = defineEmits<{ typed: [name: string, value: string]; leave: [name: string] }>()
const { t } = useI18n()
const id = useId()

function typed(name: string, value: string) {
  values.value = { ...values.value, [name]: value }
  emit('typed', name, value)
}
</script>

<template>
  <div class="form-fields">
    <template v-for="(f, i) in fields" :key="f.name">
      <label :for="`${id}-${i}`">{{ f.label ?? f.name }}</label>
      <div class="value">
        <textarea
          :id="`${id}-${i}`"
          rows="1"
          :name="f.name"
          :value="values[f.name]"
          :readonly
          :placeholder="f.optional ? '' : t('form_field.empty')"
          :aria-invalid="gaps && !f.optional && !values[f.name]?.trim()"
          @input="typed(f.name, ($event.target as HTMLTextAreaElement).value)"
          @blur="emit('leave', f.name)"
        />
        <slot :field="f" />
      </div>
      <span v-if="f.source" class="note">{{ f.source }}</span>
    </template>
  </div>
</template>

<style scoped>
.form-fields {
  display: grid;
  grid-template-columns: fit-content(144px) minmax(0, 1fr) fit-content(120px);
  row-gap: 8px;
}
label {
  grid-column: 1;
  margin: 6px 12px 0 0;
}
.note {
  margin: 7px 0 0 12px;
}
.value {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-content: start;
  gap: 6px;
}
textarea {
  min-height: 32px;
  padding: 5px 10px;
  field-sizing: content;
  resize: vertical;
}
@supports (field-sizing: content) {
  textarea {
    resize: none;
  }
}
textarea[aria-invalid='true']:not(:focus) {
  border-color: var(--critical);
}
textarea:read-only {
  border-color: var(--line);
}
@media (max-width: 700px) {
  .form-fields {
    grid-template-columns: minmax(0, 1fr);
    row-gap: 4px;
  }
  label {
    margin-top: 8px;
  }
  .note {
    margin: 0;
  }
  textarea {
    min-height: 40px;
  }
}
</style>
