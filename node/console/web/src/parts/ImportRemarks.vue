<script setup lang="ts" generic="Row extends object">
import { useI18n } from 'vue-i18n'

/**
 * Lists remarks on the rows of an imported file. Each remark is preceded by its sheet and row number, if it has them.
 * `total` is the number of all remarks, including those that the server left out of `rows`.
 */
defineProps<{ rows: Row[]; label: string; total?: number }>()
defineSlots<{ default(props: { row: Row }): unknown }>()
const { t } = useI18n()
const placeOf = ({ sheet, row }: { sheet?: string; row?: number }) =>
  row ? t(sheet ? 'imports.sheet_row' : 'imports.row', { sheet, row }) : ''
</script>

<template>
  <ol v-if="rows.length" tabindex="0" :aria-label="label">
    <li v-for="(row, i) in rows" :key="i">
      <span v-if="placeOf(row)" class="second place">{{ placeOf(row) }}</span>
      <slot :row />
    </li>
    <li v-if="total && total > rows.length" class="second">{{ t('imports.more', { n: total - rows.length }) }}</li>
  </ol>
</template>

<style scoped>
ol {
  max-height: 160px;
  padding: 8px 12px;
  overflow: auto;
  overflow-wrap: anywhere;
  border-radius: 6px;
  background: var(--sunken);
}
.place {
  margin-right: 8px;
}
</style>
