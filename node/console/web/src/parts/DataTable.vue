<script setup lang="ts" generic="Row">
import { computed } from 'vue'

interface Column {
  label: string
  /** A CSS width. */
  width?: string
  /** The CSS class of the header cell. A page's scoped styles need `:deep` to match it. */
  class?: string
  /** Aligned to the right. */
  number?: boolean
  span?: number
  /** The label is for screen readers only. */
  hidden?: boolean
}

/** A list as a table. The slot renders the cells of one row, so the page's scoped styles apply to them. */
const { columns, rowKey, selected, pickable, onPick } = defineProps<{
  /** A string is a label, and `false` leaves a column out. Without columns there is no head. */
  columns?: readonly (Column | string | false)[]
  rows?: readonly Row[] | null
  /** A field or a function. The default is the row's index. */
  rowKey?: keyof Row | ((row: Row) => string | number | undefined)
  /** Reports whether a row is selected. It is used only without `v-model`. */
  selected?: (row: Row, index: number) => boolean
  /** Reports whether a row can be picked. By default all rows can, if the table has `v-model` or `@pick`. */
  pickable?: (row: Row) => unknown
  /** Makes the rows focusable, so that Enter picks one. Set it if the rows contain no button or link. */
  focusable?: boolean
  /** Further attributes of a row. */
  rowAttrs?: (row: Row) => Record<string, unknown>
  onPick?: (row: Row) => unknown
}>()
/** The key of the selected row. */
const model = defineModel<string>()
defineSlots<{ default(props: { row: Row; index: number }): unknown }>()

const head = computed(() =>
  columns?.filter((c) => c !== false).map((c): Column => (typeof c === 'string' ? { label: c } : c)),
)
function keyOf(row: Row, index: number) {
  if (rowKey === undefined) return index
  return typeof rowKey === 'function' ? rowKey(row) : String(row[rowKey])
}
const isSelected = (row: Row, index: number) =>
  model.value === undefined ? selected?.(row, index) : keyOf(row, index) === model.value
const canPick = (row: Row) => (pickable ? !!pickable(row) : !!onPick || model.value !== undefined)
function pick(row: Row, index: number) {
  if (!canPick(row)) return
  if (model.value !== undefined) model.value = String(keyOf(row, index))
  onPick?.(row)
}
</script>

<template>
  <table>
    <thead v-if="head">
      <tr>
        <th
          v-for="(c, i) in head"
          :key="i"
          :class="[c.class, { number: c.number }]"
          :style="{ width: c.width }"
          :colspan="c.span"
        >
          <span v-if="c.hidden" class="visually-hidden">{{ c.label }}</span>
          <template v-else>{{ c.label }}</template>
        </th>
      </tr>
    </thead>
    <tbody>
      <tr
        v-for="(row, index) in rows"
        :key="keyOf(row, index)"
        :class="{ row: canPick(row) }"
        :tabindex="focusable ? 0 : undefined"
        :aria-selected="isSelected(row, index)"
        v-bind="rowAttrs?.(row)"
        @click="pick(row, index)"
        @keydown.enter="focusable && pick(row, index)"
      >
        <slot :row :index />
      </tr>
    </tbody>
  </table>
</template>
