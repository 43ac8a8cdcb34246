<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { gradeOptions } from './data'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'
import { optionsOf } from '../dispatch/dispatch'
import { client, unwrap, type Schemas } from '../../api/client'

type Source = Schemas['DataSource']

/**
 * Adds or edits a data source: a database, share, folder or API that is checked for sensitive data. The form shows
 * only the fields that the kind of source needs.
 *
 * `days` is the interval between scans. `ceiling` is the highest sensitivity grade that the source may hold without
 * raising an alert.
 */
const { source } = defineProps<{ source: Partial<Source> }>()
const { t } = useI18n()
const addressExamples = {
  postgresql: '10.6.8.20:5432',
  mysql: '10.6.8.20:3306',
  sqlserver: '10.6.8.20:1433',
  oracle: '10.6.8.20:1521',
  smb: '10.6.8.30',
  folder: '/mnt/archive',
  api: '10.6.8.0/24',
}

function fields({ kind }: Source): Field[] {
  const needsLogin = kind !== 'api' && kind !== 'folder'
  const all: (Field | false)[] = [
    !source.id && { name: 'id', required: true },
    !source.id && { name: 'kind', required: true, options: optionsOf('data.kinds', Object.keys(addressExamples)) },
    { name: 'address', required: true, example: addressExamples[kind], wide: !needsLogin },
    needsLogin && { name: 'database', required: kind !== 'mysql' },
    needsLogin && { name: 'user' },
    needsLogin && { name: 'password', type: 'password' },
    needsLogin && kind !== 'smb' && { name: 'tls', type: 'checkbox' },
    kind !== 'api' && { name: 'days', type: 'number', required: true },
    kind !== 'api' && { name: 'ceiling', options: gradeOptions() },
    { name: 'exclude', type: 'list', wide: true, example: kind === 'api' ? '/open/*' : '*_log, tmp' },
  ]
  return all.filter((f) => f !== false)
}

const save = (s: Source) =>
  unwrap(
    client.POST('/api/v1/data/sources', {
      body: { ...s, ceiling: Number(s.ceiling ?? 0), exclude: s.exclude?.map((x) => x.trim()).filter(Boolean) },
    }),
  )
const remove = () => unwrap(client.DELETE('/api/v1/data/sources/{id}', { params: { path: { id: source.id! } } }))
</script>

<template>
  <EditDialog
    label-group="data.source"
    :title="source.id ?? t('data.add')"
    :help="t('data.source_help')"
    :value="source"
    :fields="fields"
    :save="save"
    :remove="source.id ? remove : undefined"
  />
</template>
