<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { submitDecision, trimmed, threatTypes } from './intel'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'
import type { Schemas } from '../../api/client'

/** A dialog that adds one threat indicator. */
type Draft = Schemas['IntelDecision']
const emit = defineEmits<{ added: [key: string] }>()
const { t } = useI18n()
const blank: Partial<Draft> = { act: 'add', confidence: 90 }
const fields = computed((): Field[] => [
  { name: 'value', required: true, wide: true, example: '203.0.113.7 · 203.0.113.7:3333 · bad.example/gate.php · MD5' },
  { name: 'name' },
  { name: 'type', options: threatTypes.map((value) => ({ value, label: t(`intel.type.${value}`) })) },
  { name: 'confidence', type: 'number', required: true },
  { name: 'until', type: 'date' },
  ...['family', 'actor', 'stage', 'platform'].map((name) => ({ name })),
  { name: 'tags', type: 'list' },
  {
    name: 'tlp',
    options: [
      { value: 'tlp:red', label: t('intel.tlp.red') },
      { value: 'tlp:amber+strict', label: t('intel.tlp.strict') },
    ],
  },
  { name: 'description', wide: true },
  { name: 'share', type: 'checkbox' },
])

async function save(draft: Draft) {
  const { key } = await submitDecision({
    ...draft,
    tags: trimmed(draft.tags),
    until: draft.until ? `${draft.until}T23:59:59+08:00` : undefined,
  })
  emit('added', key)
}
</script>

<template>
  <EditDialog
    :title="t('intel.add_title')"
    :help="t('intel.add_help')"
    :confirm-label="t('intel.add_confirm')"
    label-group="intel.field"
    :value="blank"
    :fields
    :save
  />
</template>
