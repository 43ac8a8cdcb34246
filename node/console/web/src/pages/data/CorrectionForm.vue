<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { classOptions, gradeOptions, type DataClass } from './data'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'
import { client, unwrap, type Schemas } from '../../api/client'

/**
 * Corrects the data class and the sensitivity grade of a field (a column) of a data asset. If the field has no name,
 * the correction applies to the whole asset.
 */
const { asset, field, classes } = defineProps<{
  asset: Schemas['DataAsset']
  field: Schemas['DataField']
  classes: DataClass[]
}>()
const { t } = useI18n()
const existingCorrection = field.correction
const draft = {
  class: field.class,
  grade: existingCorrection?.grade?.toString(),
  // A correction without an asset applies to every column of this name.
  everywhere: !!existingCorrection && !existingCorrection.asset,
  reason: existingCorrection?.reason ?? '',
}
const fields = (): Field[] => [
  ...(field.name ? [{ name: 'class', options: classOptions(classes) }] : []),
  { name: 'grade', options: gradeOptions(), required: !field.name },
  ...(field.name && asset.kind !== 'file' ? [{ name: 'everywhere', type: 'checkbox' } as const] : []),
  { name: 'reason', required: true, wide: true },
]

const withdraw = () =>
  unwrap(client.DELETE('/api/v1/data/corrections/{id}', { params: { path: { id: existingCorrection!.id! } } }))
async function save({ everywhere, grade, ...rest }: typeof draft) {
  await unwrap(
    client.POST('/api/v1/data/corrections', {
      body: { ...rest, grade: Number(grade ?? 0), field: field.name, asset: everywhere ? '' : asset.id },
    }),
  )
  // A correction for this asset alone would take precedence over the new one, so it is withdrawn.
  if (everywhere && existingCorrection?.asset) await withdraw()
}
</script>

<template>
  <EditDialog
    label-group="data.correction"
    :title="t('data.correct_title', { name: field.name || asset.name })"
    :help="t('data.correct_help')"
    :value="draft"
    :fields="fields"
    :save="save"
    :remove="existingCorrection && withdraw"
  />
</template>
