<script setup lang="ts">
import { ChevronDown } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import RowDetails from './RowDetails.vue'
import ValueButton from './ValueButton.vue'
import { chooseCellFormat, isLongField } from './cells'
import { useExplorer } from './explorer'
import { findLoggedTime } from './rows'
import type { SearchState } from './search'
import { formatValue, hasValue, maskEncrypted } from './values'
import { isPhone } from '../../frame/phone'
import { useParam } from '../../url-state'
import { useKeys } from '../../keys'
import ClippedText from '../../parts/ClippedText.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import { columnLabel, fieldLabel, isStandardField } from '../../words/event-fields'
import { toBeijingTime, formatTime } from '../../words/format'

/**
 * The rows of a search result. One row at a time can be expanded to its details. If the query has pipes (processing
 * stages after "|"), the table instead shows the columns that the pipes produced.
 */
const { search } = defineProps<{ search: SearchState }>()
const { t } = useI18n()
const explorer = useExplorer()
const openRowId = useParam('row')

const pipeColumns = computed(() => [...new Set(search.rows.flatMap((r) => Object.keys(r.fields)))])
/** Tells a stored field from a column that a pipe computed, which cannot be searched for. */
const isStoredField = (name: string) => name !== '@timestamp' && (isStandardField(name) || /^\w+(\.\w+)+$/.test(name))

/** On a phone the summary stands in for the suggested columns. */
const columns = computed(() => {
  if (!isPhone.value) return explorer.columns
  const site = explorer.columns.filter((field) => field === 'fengsui.site')
  return [...new Set([...site, 'event.dataset', ...explorer.addedColumns])]
})
const cellFormats = computed(() => {
  const valuesOf = (field: string) => search.rows.map((row) => row.fields[field]).filter(hasValue)
  return new Map(columns.value.map((field) => [field, chooseCellFormat(field, valuesOf(field))]))
})
const formatCell = (field: string, value = '') => cellFormats.value.get(field)!(value)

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
        <th v-for="c in pipeColumns" :key="c" :title="c" translate="no">{{ fieldLabel(c) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="(r, i) in search.rows" :key="i">
        <td v-for="c in pipeColumns" :key="c" translate="no">
          <ValueButton v-if="isStoredField(c) && r.fields[c]" :field="c" :value="r.fields[c]" :row="r" />
          <template v-else>{{ formatValue(c, r.fields[c]) }}</template>
        </td>
      </tr>
    </tbody>
  </table>
  <table v-else class="found">
    <thead>
      <tr>
        <th class="short">{{ t('search.result_column.time') }}</th>
        <th v-for="c in columns" :key="c" :class="isLongField(c) ? 'long' : 'short'" :data-field="c">
          <button
            class="inline"
            translate="no"
            aria-haspopup="dialog"
            :title="c"
            @click="explorer.openMenu($event, { field: c })"
          >
            <span class="clip">{{ columnLabel(c) }}</span>
            <ChevronDown :size="12" />
          </button>
        </th>
        <th class="long">{{ t('search.result_column.summary') }}</th>
      </tr>
    </thead>
    <tbody>
      <template v-for="r in search.rows" :key="r.id">
        <tr class="row" :class="{ open: openRowId === r.id }" @click="openRowId = openRowId === r.id ? '' : r.id">
          <td class="time">
            <!-- The second argument of `formatTime` selects a more precise time. -->
            <button
              :id="r.id"
              class="second"
              :aria-expanded="openRowId === r.id"
              :title="`${toBeijingTime(findLoggedTime(r) ?? r.fields['@timestamp'] ?? '')}+08:00`"
            >
              {{ formatTime(findLoggedTime(r) ?? r.fields['@timestamp'] ?? '', true) }}
            </button>
            <p v-if="findLoggedTime(r)" class="note">
              {{ t('search.read_at', { at: formatTime(r.fields['@timestamp']!) }) }}
            </p>
          </td>
          <td v-for="c in columns" :key="c" class="cell" :data-field="c">
            <!-- The keyboard reaches the same menus in the row's details, so that Tab moves from row to row. -->
            <ValueButton
              v-if="hasValue(r.fields[c])"
              tabindex="-1"
              :title="formatValue(c, r.fields[c])"
              :field="c"
              :value="r.fields[c]"
              :row="r"
            >
              <span v-if="isLongField(c)" class="two-lines">{{ formatCell(c, r.fields[c]) }}</span>
              <ClippedText v-else class="one-line" :text="formatCell(c, r.fields[c])" :title="undefined" />
            </ValueButton>
          </td>
          <td class="row-summary">
            <p class="two-lines">
              <SeverityIcon v-if="r.level" :severity="r.level" />
              <span translate="no">{{ maskEncrypted(r.summary) }}</span>
            </p>
          </td>
        </tr>
        <tr v-if="openRowId === r.id" class="opened">
          <td :colspan="columns.length + 2"><RowDetails :row="r" /></td>
        </tr>
      </template>
    </tbody>
  </table>
</template>

<style scoped>
/* A short column is as wide as its values, and the long ones share the rest. */
th.short {
  width: 1px;
}
th.long {
  width: 50vw;
  min-width: 180px;
}
.one-line {
  max-width: 200px;
}
.one-line:not(.path) {
  display: block;
}
/* The details of a row must not change the widths of the columns. */
.opened > td > * {
  contain: inline-size;
}
.computed td {
  white-space: normal;
  overflow-wrap: anywhere;
}
th {
  z-index: 1;
}
th button {
  gap: 2px;
  max-width: 100%;
  min-height: 24px;
}
th button:hover {
  color: var(--accent);
}
th svg {
  flex: none;
}
.time button {
  margin: 0 -4px;
  padding: 2px 4px;
  border-radius: 3px;
  scroll-margin: 40px 0 240px;
}
.cell button {
  display: block;
}
.two-lines {
  display: -webkit-box;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
  overflow: hidden;
  margin: 2px 0;
  line-height: 17px;
  white-space: normal;
  overflow-wrap: anywhere;
}
.row-summary .fires {
  margin-right: 6px;
}
tr.row.open {
  background: var(--soft);
}
.opened {
  background: var(--hover);
}
/* On a phone each row is a card: its time and a few values, with the summary below. */
@media (max-width: 700px) {
  .computed {
    min-width: 0;
  }
  .computed td {
    min-width: 120px;
  }
  .found,
  .found :is(tbody, .opened, td) {
    display: block;
    min-width: 0;
    height: auto;
  }
  .found thead {
    display: none;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 12px;
    padding: 6px 16px 10px;
    border-bottom: 1px solid var(--line);
  }
  .found .row td {
    max-width: 100%;
    padding: 0;
    border: 0;
    color: var(--ink2);
    font-size: 12px;
  }
  .found .row .row-summary {
    flex: 100%;
    color: var(--ink);
    font-size: 14px;
  }
  .row-summary p {
    -webkit-line-clamp: 3;
    line-height: 21px;
  }
  .open .row-summary p {
    -webkit-line-clamp: none;
  }
  .found .opened > td {
    padding: 0 16px;
  }
}
</style>
