<script setup lang="ts" generic="Row">
import { computed } from 'vue'

interface Column {
  label: string
  /** A CSS width. */
  width?: string
  /** A page's scoped styles reach the head only with `:deep`. */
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
  /** Marks the selected row, where `v-model` does not fit. */
  selected?: (row: Row, index: number) => boolean
  /** Which rows can be picked. The default is all, given `v-model` or `@pick`. */
  pickable?: (row: Row) => unknown
  /** Rows take the focus and Enter picks one: for rows without a button or link. */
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
