<script setup lang="ts">
import { useId } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'

/** The fields of a record, each with the input for its column's type. */
defineProps<{ columns: Schemas['CaseRecordColumn'][] }>()
const values = defineModel<Record<string, string>>({ required: true })
const { t } = useI18n()
const id = useId()
const examples: Record<string, string> = { date: '2027-03-31 09:30', address: '10.1.2.3', number: '0' }
const set = (name: string, e: Event) =>
  (values.value = { ...values.value, [name]: (e.target as HTMLInputElement).value })
</script>

<template>
  <div class="record-form">
    <template v-for="(c, i) in columns" :key="c.name">
      <label :for="`${id}-${i}`">
        {{ c.name }}
        <span v-if="c.required" class="note">{{ t('register.required') }}</span>
      </label>
      <select
        v-if="c.kind === 'choice'"
        :id="`${id}-${i}`"
        :name="c.name"
        :value="values[c.name] ?? ''"
        @change="set(c.name, $event)"
      >
        <option value="" />
        <option v-for="v in c.values" :key="v">{{ v }}</option>
      </select>
      <div v-else-if="c.kind">
        <input
          :id="`${id}-${i}`"
          :name="c.name"
          :value="values[c.name]"
          :placeholder="examples[c.kind]"
          :list="`${id}-${i}-values`"
          autocomplete="off"
          @input="set(c.name, $event)"
        />
        <datalist :id="`${id}-${i}-values`">
          <option v-for="v in c.values" :key="v" :value="v" />
        </datalist>
      </div>
      <textarea
        v-else
        :id="`${id}-${i}`"
        rows="1"
        :name="c.name"
        :value="values[c.name]"
        maxlength="4000"
        @input="set(c.name, $event)"
      />
    </template>
  </div>
</template>

<style scoped>
.record-form {
  display: grid;
  grid-template-columns: fit-content(168px) minmax(0, 1fr);
  gap: 8px 12px;
}
label {
  margin-top: 6px;
}
input,
select {
  width: 100%;
}
textarea {
  min-height: 32px;
  padding: 5px 10px;
  field-sizing: content;
}
</style>
