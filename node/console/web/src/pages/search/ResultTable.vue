<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import RowDetails from './RowDetails.vue'
import type { SearchState } from './search'
import { maskEncrypted, type Fields } from './rows'
import { useListParam, useParam } from '../../url-state'
import { useKeys } from '../../keys'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import { nameOf } from '../../tree'
import { fieldLabel } from '../../words/event-fields'
import { valueLabel } from '../../words/event-values'
import { toBeijingTime, formatTime } from '../../words/format'

/**
 * The rows of a search result. One row at a time can be expanded to its details. If the query has pipes (processing
 * stages after "|"), the table instead shows the columns that the pipes produced.
 */
const { search } = defineProps<{ search: SearchState }>()
/** `narrow` asks the parent to add a condition to the query. */
const emit = defineEmits<{ narrow: [condition: string] }>()
const { t } = useI18n()
const openRowId = useParam('row')
/** The fields that the user has added as columns. */
const extraColumns = useListParam('column')
const pipeColumns = computed(() => [...new Set(search.rows.flatMap((r) => Object.keys(r.fields)))])

const fixedColumns = ['time', 'site', 'kind', 'source', 'target', 'result']
const columnCount = computed(() => fixedColumns.length + extraColumns.value.length + 1) // the last one is the summary
/** The fields that can fill the "result" column, in order of preference. */
const resultFields = ['http.response.status_code', 'dns.response_code', 'event.outcome', 'fengsui.alert.outcome']

function toggleColumn(name: string) {
  const current = extraColumns.value
  extraColumns.value = current.includes(name) ? current.filter((c) => c !== name) : [...current, name]
}
function formatTarget({ 'destination.ip': ip, 'destination.port': port, 'host.name': host }: Fields) {
  if (!ip || !port) return ip ?? host
  const isIpv6 = ip.includes(':')
  return isIpv6 ? `[${ip}]:${port}` : `${ip}:${port}`
}
/** Formats a field of a row, with encrypted values masked. Of several `names`, the first that has a value is used. */
function formatField(fields: Fields, ...names: string[]) {
  const name = names.find((n) => fields[n])
  return name && maskEncrypted(valueLabel(name, fields[name]))
}
function moveSelection(by: number) {
  const row = search.rows[search.rows.findIndex((r) => r.id === openRowId.value) + by]
  if (!row) return
  openRowId.value = row.id
  document.getElementById(row.id)?.focus()
}
useKeys([
  { keys: ['j', 'ArrowDown'], labelKey: 'keys.next', handler: () => moveSelection(1) },
  { keys: ['k', 'ArrowUp'], labelKey: 'keys.previous', handler: () => moveSelection(-1) },
  { keys: ['Escape'], labelKey: 'keys.close', handler: () => (openRowId.value = ''), when: () => !!openRowId.value },
])
</script>

<template>
  <table v-if="search.hasPipes" class="computed">
    <thead>
      <tr>
        <th v-for="c in pipeColumns" :key="c" :title="c">{{ fieldLabel(c) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="r in search.rows" :key="r.id">
        <td v-for="c in pipeColumns" :key="c">{{ formatField(r.fields, c) }}</td>
      </tr>
    </tbody>
  </table>
  <table v-else class="found">
    <thead>
      <tr>
        <th v-for="c in fixedColumns" :key="c" :class="c">
          {{ t(`search.result_column.${c}`) }}
        </th>
        <th v-for="c in extraColumns" :key="c">
          <button class="inline" :title="t('search.remove_column', { name: fieldLabel(c) })" @click="toggleColumn(c)">
            <span class="clip">{{ fieldLabel(c) }}</span>
            <X class="icon" />
          </button>
        </th>
        <th>{{ t('search.result_column.summary') }}</th>
      </tr>
    </thead>
    <tbody>
      <template v-for="r in search.rows" :key="r.id">
        <tr class="row" :class="{ open: openRowId === r.id }" @click="openRowId = openRowId === r.id ? '' : r.id">
          <td>
            <!-- The second argument of `formatTime` selects a more precise time. -->
            <button
              :id="r.id"
              class="second"
              :aria-expanded="openRowId === r.id"
              :title="`${toBeijingTime(r.fields['@timestamp'] ?? '')}+08:00`"
            >
              {{ formatTime(r.fields['@timestamp'] ?? '', true) }}
            </button>
          </td>
          <td class="clip">{{ nameOf(r.fields['fengsui.site'] ?? '') }}</td>
          <td class="clip second">
            {{ formatField(r.fields, 'event.dataset', 'network.protocol', 'network.transport') }}
          </td>
          <td class="clip">{{ r.fields['source.ip'] }}</td>
          <td class="clip">{{ formatTarget(r.fields) }}</td>
          <td class="clip second">
            {{ formatField(r.fields, ...resultFields) }}
          </td>
          <td v-for="c in extraColumns" :key="c" class="clip">{{ formatField(r.fields, c) }}</td>
          <!-- `event.original` is the raw log line, which the browser must not translate. -->
          <td
            class="clip"
            :class="r.fields['url.original'] ? 'mono' : 'second'"
            :translate="r.fields['event.original'] ? 'no' : undefined"
          >
            <SeverityIcon v-if="r.level" :severity="r.level" />
            {{ maskEncrypted(r.summary) }}
          </td>
        </tr>
        <tr v-if="openRowId === r.id" class="opened">
          <td :colspan="columnCount">
            <RowDetails :row="r" :store="search.store" @narrow="emit('narrow', $event)" @column="toggleColumn" />
          </td>
        </tr>
      </template>
    </tbody>
  </table>
</template>

<style scoped>
.found {
  table-layout: fixed;
}
th {
  z-index: 1;
}
th button {
  max-width: 100%;
}
td button {
  margin: 0 -4px;
  padding: 2px 4px;
  border-radius: 3px;
  scroll-margin: 40px 0 240px;
}
.time {
  width: 134px;
}
.site,
.kind {
  width: 92px;
}
.source {
  width: 124px;
}
.target {
  width: 154px;
}
.result {
  width: 76px;
}
tr.row.open {
  background: var(--soft);
}
.opened {
  background: var(--hover);
}
</style>
