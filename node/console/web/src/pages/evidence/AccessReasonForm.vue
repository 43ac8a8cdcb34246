<script setup lang="ts">
import { ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Evidence } from './evidence'
import { shiftHours } from './reason'
import { useKeys } from '../../keys'

/** An inline form that asks for the reason to view evidence. */
const { evidence } = defineProps<{ evidence: Evidence; site: string }>()
const emit = defineEmits<{ asked: [] }>()
const { t } = useI18n()
const why = ref(evidence.reason?.why ?? '')
// A saved reason applies to one alert group or, if it has no `group`, to the whole shift.
const forWholeShift = ref(!!evidence.reason && !evidence.reason.group)
const field = useTemplateRef('field')
function focusField() {
  field.value?.closest('details')?.setAttribute('open', '')
  field.value?.focus()
}
useKeys([{ keys: ['e'], labelKey: 'alerts.shortcuts.evidence', handler: focusField }])

function submit() {
  field.value?.blur() // re-enables the list's shortcuts
  emit('asked')
  return evidence.fetch(why.value, forWholeShift.value)
}
</script>

<template>
  <form class="ask-reason" @submit.prevent="submit" @keydown.esc.prevent="field?.blur()">
    <input
      ref="field"
      v-model.trim="why"
      name="why"
      maxlength="120"
      required
      pattern=".*\S.*"
      :aria-label="t('evidence.reason')"
      :placeholder="t('evidence.reason')"
    />
    <button class="button main" :disabled="evidence.busy">
      {{ t('evidence.fetch') }}
      <kbd>E</kbd>
    </button>
    <label class="inline">
      <input v-model="forWholeShift" type="checkbox" />
      {{ t('evidence.reuse_reason', { hours: shiftHours }) }}
    </label>
    <p class="note">{{ t('evidence.audited', { site }) }}</p>
  </form>
</template>

<style scoped>
form {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  gap: 6px 8px;
}
form > input {
  height: 30px;
}
label,
p {
  grid-column: 1 / -1;
  margin: 0;
}
label input {
  flex: none;
}
</style>
