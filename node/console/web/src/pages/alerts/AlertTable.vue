<script setup lang="ts">
import { useVirtualizer } from '@tanstack/vue-virtual'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { columnTracks } from './columns'
import type { Group } from './group'
import AlertRow from './AlertRow.vue'
import type { Folding } from './rows'
import SortHeading from './SortHeading.vue'

/** The virtualized table of alert groups: only visible rows are rendered. */
const props = defineProps<{
  rows: Group[]
  /** The number of rows in all pages, including those that are not loaded yet. */
  total: number
  /** The index of the row under the keyboard cursor, or -1. */
  activeIndex: number
  selected: Set<string>
  /** Whether each group is a compact two-line entry instead of a row of columns. */
  narrow: boolean
  columns: string[]
  /** If one captured request raised several groups, they are collapsed (folded) into the row of the first. */
  folding: Folding
}>()
const emit = defineEmits<{
  open: [index: number]
  /** With `upTo` (a shift-click), the selection extends to this row. */
  select: [index: number, upTo: boolean]
  selectAll: []
  loadMore: []
  /** Reports whether the table is scrolled away from its top. */
  scrolled: [boolean]
}>()
const { t } = useI18n()
const scrollBox = useTemplateRef('scrollBox')

const headHeight = 30
const checkboxWidth = '16px'
const firstAriaRowIndex = 2 // ARIA counts rows from 1, and the heading is row 1
const prefetchRows = 100 // more rows are loaded this many rows before the end
// The column "what" is the title of the alert.
const headings = computed(() => ['time', 'level', 'what', ...props.columns])
const gridColumns = computed(() =>
  props.narrow ? 'minmax(0, 1fr)' : [checkboxWidth, ...headings.value.map((c) => columnTracks[c])].join(' '),
)

const virtualizer = useVirtualizer(
  computed(() => ({
    count: props.rows.length,
    getScrollElement: () => scrollBox.value,
    estimateSize: () => (props.narrow ? 56 : 48),
    scrollPaddingEnd: props.narrow ? 0 : headHeight + 80, // leaves space for the floating selection bar
    overscan: 4,
  })),
)
const renderedItems = computed(() =>
  virtualizer.value.getVirtualItems().filter((item) => item.index < props.rows.length),
)

watch([() => props.narrow, () => props.activeIndex], ([narrow, activeIndex], [wasNarrow]) => {
  if (narrow !== wasNarrow) virtualizer.value.measure()
  if (activeIndex >= 0) requestAnimationFrame(() => virtualizer.value.scrollToIndex(activeIndex))
})
function reportScroll() {
  emit('scrolled', scrollBox.value!.scrollTop > 0)
}
watch(
  () => renderedItems.value.at(-1)?.index ?? 0,
  (last) => last > props.rows.length - prefetchRows && emit('loadMore'),
)
defineExpose({
  /** Returns the IDs of the rendered groups. */
  inSight: () => renderedItems.value.map((item) => props.rows[item.index]!.id),
  /** Scrolls to the top. */
  top: () => scrollBox.value?.scrollTo({ top: 0 }),
  focus: () => scrollBox.value?.focus(),
})
</script>

<template>
  <div
    ref="scrollBox"
    class="groups"
    role="grid"
    tabindex="0"
    aria-multiselectable="true"
    :aria-label="t('alerts.title')"
    :aria-rowcount="Math.max(total, rows.length) + 1"
    :aria-activedescendant="
      renderedItems.some((item) => item.index === activeIndex) ? rows[activeIndex]!.id : undefined
    "
    :style="{ '--columns': gridColumns }"
    @scroll.passive="reportScroll"
  >
    <div v-if="!narrow" class="head note" role="row" aria-rowindex="1">
      <span role="gridcell" class="inline">
        <input
          type="checkbox"
          :checked="selected.size > 0"
          :indeterminate="selected.size > 0 && rows.some((g) => !selected.has(g.id))"
          :aria-label="t('alerts.all')"
          @change="emit('selectAll')"
        />
      </span>
      <SortHeading
        v-for="c in headings"
        :key="c"
        :sort="c === 'what' ? 'title' : c"
        :class="{ number: c === 'count' }"
        :label="t(`alerts.column.${c}`)"
      />
    </div>
    <div
      class="body"
      role="rowgroup"
      :style="{ height: `${virtualizer.getTotalSize()}px`, paddingTop: `${renderedItems[0]?.start ?? 0}px` }"
    >
      <AlertRow
        v-for="{ index } in renderedItems"
        :id="rows[index]!.id"
        :key="rows[index]!.id"
        :class="{ at: index === activeIndex }"
        :aria-rowindex="index + firstAriaRowIndex"
        :group="rows[index]!"
        :selected="selected.has(rows[index]!.id)"
        :columns
        :folded-groups="folding.foldedUnder(rows[index]!.id)"
        :unfolded="folding.unfolded.has(rows[index]!.id)"
        :nested="folding.isNested(rows[index]!.id)"
        :narrow
        @unfold="folding.toggle(rows[index]!.id)"
        @open="emit('open', index)"
        @select="emit('select', index, $event)"
      />
    </div>
  </div>
</template>

<style scoped>
.groups {
  flex: 1;
  overflow: auto;
  overflow-anchor: none;
  contain: strict;
  border-top: 1px solid var(--line);
  background: var(--surface);
}
.groups[aria-activedescendant] {
  outline: none;
  box-shadow: none;
}
.head,
.group {
  display: grid;
  grid-template-columns: var(--columns);
  column-gap: 10px;
  align-items: center;
  padding-inline: 16px;
  border-bottom: 1px solid var(--line);
  white-space: nowrap;
  contain: strict;
}
.head {
  position: sticky;
  top: 0;
  z-index: 1;
  height: 30px;
  background: var(--surface);
}
.body {
  margin-bottom: 80px;
}
.group:hover {
  background: var(--hover);
}
.group[aria-selected='true'],
.group.at.narrow {
  background: var(--soft);
}
.at {
  background: var(--hover);
  box-shadow: inset 2px 0 var(--accent);
}
</style>
