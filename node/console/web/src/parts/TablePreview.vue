<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import DataTable from './DataTable.vue'
import ImportRemarks from './ImportRemarks.vue'
import type { Schemas } from '../api/client'
import type { Mapping } from '../preview'

/**
 * Shows how the node read an uploaded spreadsheet: its columns, the field that each maps to, and the skipped parts. The
 * model holds the user's corrections, as a field name for each column heading.
 */
const { table } = defineProps<{ table: Schemas['TableSummary'] }>()
const mapping = defineModel<Mapping>({ required: true })
const { t, locale } = useI18n()

const nameOf = (f: Schemas['TableField']) => (locale.value === 'zh' && f.zh) || f.name
// A Map is used because a heading such as "constructor" would find an inherited property of a plain object.
const corrections = computed(() => new Map(Object.entries(mapping.value)))
const columns = computed(() =>
  table.columns.map((c) => ({ ...c, field: corrections.value.get(c.heading) ?? c.field ?? '' })),
)
const missing = computed(() =>
  table.fields.filter((f) => f.required && !columns.value.some((c) => c.field === f.name)).map(nameOf),
)
const ignored = computed(() => columns.value.filter((c) => !c.field).length)
const format = computed(() => (table.format === 'xlsx' ? 'XLSX' : `CSV ${table.encoding ?? ''}`.trim()))

// The codes "sheet" and "hidden" mark a whole skipped sheet. The code "more" stands for further, unlisted skipped rows.
const isSheet = (s: Schemas['TableSkip']) => s.code === 'sheet' || s.code === 'hidden'
const sheets = computed(() => table.skipped?.filter(isSheet) ?? [])
const rows = computed(() => table.skipped?.filter((s) => !isSheet(s)) ?? [])

function choose(heading: string, e: Event) {
  mapping.value = { ...mapping.value, [heading]: (e.target as HTMLSelectElement).value }
}
</script>

<template>
  <section class="mapping" :aria-label="t('imports.mapping')">
    <p class="inline">
      <b>{{ t('imports.mapping') }}</b>
      <span class="second">{{ t('imports.read', { format, n: table.rows }) }}</span>
      <span v-if="ignored" class="warn">{{ t('imports.ignored_columns', { n: ignored }) }}</span>
      <button v-if="corrections.size" type="button" class="link" @click="mapping = {}">
        {{ t('imports.reset_mapping') }}
      </button>
    </p>
    <div class="columns">
      <DataTable
        v-slot="{ row: c }"
        :columns="[
          { label: t('imports.heading'), width: '26%' },
          t('imports.examples'),
          { label: t('imports.field'), width: '32%' },
        ]"
        :rows="columns"
      >
        <td>{{ c.heading }}</td>
        <td class="second">{{ c.examples?.join(' | ') }}</td>
        <td>
          <select
            :value="c.field"
            :class="{ warn: !c.field }"
            :aria-label="t('imports.import_column_as', c)"
            @change="choose(c.heading, $event)"
          >
            <option value="">{{ t('imports.ignore') }}</option>
            <option v-for="f in table.fields" :key="f.name" :value="f.name">
              {{ f.required ? t('imports.required', { name: nameOf(f) }) : nameOf(f) }}
            </option>
            <option v-if="c.field && !table.fields.some((f) => f.name === c.field)" :value="c.field">
              {{ c.field }}
            </option>
          </select>
        </td>
      </DataTable>
    </div>
    <p v-if="missing.length" class="bad">{{ t('imports.missing', { names: missing.join(t('word.comma')) }) }}</p>
    <p v-for="s in sheets" :key="s.sheet" class="warn">{{ t(`imports.skip_reason.${s.code}`, { sheet: s.sheet }) }}</p>
    <details v-if="rows.length">
      <summary class="second">{{ t('imports.skipped', { n: rows.filter((s) => s.code !== 'more').length }) }}</summary>
      <ImportRemarks v-slot="{ row: s }" :rows :label="t('imports.skipped', { n: rows.length })">
        {{ t(`imports.skip_reason.${s.code}`) }}
        <span class="second">{{ s.text }}</span>
      </ImportRemarks>
    </details>
  </section>
</template>

<style scoped>
.mapping {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 6px;
  overflow-wrap: anywhere;
}
.inline {
  flex-wrap: wrap;
  gap: 4px 12px;
}
.link {
  margin-left: auto;
}
.columns {
  max-height: 250px;
  overflow: auto;
  border: 1px solid var(--line);
  border-radius: 6px;
}
table {
  table-layout: fixed;
}
td {
  padding-block: 3px;
  white-space: normal;
}
select {
  width: 100%;
  height: 28px;
}
option {
  color: var(--ink);
}
</style>
