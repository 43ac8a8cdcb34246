<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import EditDialog, { type Field } from './EditDialog.vue'
import { optionsOf, useContacts } from './dispatch'
import { client, unwrap, type Schemas } from '../../api/client'

type Asset = Schemas['DirectoryAsset']
/** A dialog that adds an asset to the directory or, if `asset` has an ID, edits or removes it. */
const { asset } = defineProps<{ asset: Partial<Asset> }>()
const { t } = useI18n()
const { unitOptions } = useContacts()
const fields = (): Field[] => [
  ...['name', 'ip'].map((name) => ({ name, required: true })),
  ...['type', 'system', 'place', 'owner'].map((name) => ({ name })),
  { name: 'unit', options: unitOptions.value },
  {
    name: 'importance',
    required: true,
    options: optionsOf('assets.importance', ['general', 'important', 'especially_important']),
  },
  { name: 'cii', type: 'checkbox' }, // critical information infrastructure
  { name: 'data', type: 'several', options: optionsOf('assets.data_label', ['state_secret', 'sensitive', 'key_data']) },
  { name: 'tags', type: 'list', wide: true },
]
const save = (body: Asset) => unwrap(client.POST('/api/v1/directory/assets', { body }))
const remove = () => unwrap(client.DELETE('/api/v1/directory/assets/{id}', { params: { path: { id: asset.id! } } }))
</script>

<template>
  <EditDialog
    :title="asset.name ?? t('assets.add')"
    :help="t('assets.required')"
    label-group="entry"
    :value="asset"
    :fields="fields"
    :save="save"
    :remove="asset.id ? remove : undefined"
  />
</template>
