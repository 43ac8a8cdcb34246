<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { allSites, placeOf, tree } from '../../tree'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'

type Entry = Schemas['WebsiteEntry']
/** The form that adds a monitored website, or edits or removes one. */
const { entry } = defineProps<{ entry: Partial<Entry> }>()
const emit = defineEmits<{ removed: [] }>()
const { t } = useI18n()
const fields: Field[] = [
  { name: 'url', required: true, wide: true, example: 'https://www.example.gov.cn/' },
  ...(entry.id ? [] : [{ name: 'id', required: true, example: '4401060001' }]),
  { name: 'name', required: true },
  { name: 'unit' }, // the organisation that is responsible for the website
  { name: 'every', type: 'number', example: '300' }, // seconds between checks
  // The Fengsui sites that run the checks.
  { name: 'from', type: 'several', options: allSites().map((s) => ({ value: s.site, label: placeOf(s.site) })) },
  { name: 'expect' }, // words that the page must show
  { name: 'trusted', type: 'list' }, // other domains that belong with the website, and so are not suspicious
  { name: 'addresses', type: 'list' }, // networks to which its name may resolve
  { name: 'resolvers', type: 'list', example: '114.114.114.114, 223.5.5.5' },
  { name: 'inside', type: 'checkbox' }, // the website is in an internal network
  { name: 'paused', type: 'checkbox' },
]
/** Trims the items of a list and drops the empty ones. Any other empty value becomes undefined. */
const normalize = (value: Entry[keyof Entry]) =>
  Array.isArray(value) ? value.map((v) => v.trim()).filter(Boolean) : value || undefined

async function save(draft: Entry) {
  const { id, url } = draft
  // Saving an existing ID would overwrite that website, so a new ID is checked first.
  if (!entry.id) {
    const { rows } = await unwrap(client.GET('/api/v1/websites', { params: { query: { q: id } } }))
    if (rows.some((r) => r.id === id && r.owner === tree.root?.site)) throw new Problem('refused', t('websites.taken'))
  }
  const formValues = Object.fromEntries(fields.map((f) => [f.name, normalize(draft[f.name as keyof Entry])]))
  await unwrap(client.POST('/api/v1/websites', { body: { websites: [{ ...formValues, id, url }] } }))
}
async function remove() {
  await unwrap(client.DELETE('/api/v1/websites/{id}', { params: { path: { id: entry.id! } } }))
  emit('removed')
}
</script>

<template>
  <EditDialog
    :title="entry.id ?? t('websites.add')"
    label-group="websites.entry"
    :value="entry"
    :fields="fields"
    :save="save"
    :remove="entry.id ? remove : undefined"
  />
</template>
