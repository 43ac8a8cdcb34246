<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter, type RouteLocationRaw } from 'vue-router'
import TableToggle from './TableToggle.vue'
import { chooseTicks } from './ticks'
import { useParam } from '../url-state'
import { formatCompact, formatCount } from '../words/format'
import DataTable from './DataTable.vue'

export interface Series {
  name: string
  tone: 'low' | 'medium' | 'high' | 'critical'
}
export interface Bar {
  label: string
  /** When the bar begins. With it, the labels stand at round times. */
  at?: string
  /** One value for each series. */
  values: number[]
  to?: RouteLocationRaw
}

/**
 * Stacked bars over time, with the first series at the bottom, or the same data as a table. A bar links to its items,
 * and dragging selects a range.
 */
const {
  bars,
  series,
  axis,
  onRange,
  height = 64,
  ticks = 4,
} = defineProps<{
  title: string
  note?: string
  series: Series[]
  bars: Bar[]
  height?: number
  /** The largest number of labels below the bars. */
  ticks?: number
  /** Whether to draw the value axis, with lines at zero, half and the maximum. */
  axis?: boolean
  /** The handler of the `range` event, which gets bar indexes. Without it, no range can be selected. */
  onRange?: (first: number, last: number) => void
}>()
const { t } = useI18n()
const router = useRouter()
const showsTable = useParam('table')

const sum = (values: number[]) => values.reduce((a, b) => a + b, 0)
const axisMax = computed(() => {
  const max = Math.max(2, ...bars.map((b) => sum(b.values)))
  if (!axis) return max
  // The middle line should get a round number, so half of the maximum is rounded up to one significant digit.
  const half = max / 2
  const magnitude = 10 ** Math.floor(Math.log10(half))
  return 2 * Math.ceil(half / magnitude) * magnitude
})
const labelledIndexes = computed(() => chooseTicks(bars, ticks))
const tooltipOf = (b: Bar) => [b.label, ...series.map((s, i) => `${s.name} ${formatCount(b.values[i])}`)].join('\n')

/** While the pointer is down: the index of the bar where the drag began, and that of the bar under the pointer. */
const drag = ref<[number, number]>()
const draggedRange = computed(() => drag.value && ([Math.min(...drag.value), Math.max(...drag.value)] as const))
/** The time range and the total of the bars in the dragged range. */
const draggedRangeNote = computed(() => {
  if (!draggedRange.value) return ''
  const [first, last] = draggedRange.value
  const draggedBars = bars.slice(first, last + 1)
  if (!draggedBars.length) return ''
  const total = sum(draggedBars.flatMap((b) => b.values))
  return `${draggedBars[0]!.label} – ${draggedBars.at(-1)!.label} · ${formatCount(total)}`
})

/** Returns the index of the bar under the pointer, or of the nearest bar. */
function barAt(e: PointerEvent): number {
  const box = (e.currentTarget as Element).getBoundingClientRect()
  return Math.max(0, Math.min(bars.length - 1, Math.floor(((e.clientX - box.left) / box.width) * bars.length)))
}
function startDrag(e: PointerEvent) {
  if (!bars.length) return
  const plot = e.currentTarget as Element
  plot.setPointerCapture(e.pointerId)
  drag.value = [barAt(e), barAt(e)]
}
function moveDrag(e: PointerEvent) {
  if (drag.value && onRange) drag.value[1] = barAt(e)
}
function endDrag() {
  if (!draggedRange.value) return
  const [first, last] = draggedRange.value
  const to = bars[first]?.to
  drag.value = undefined
  if (first === last && to) void router.push(to)
  else onRange?.(first, last)
}
const columns = computed(() => [t('word.time'), ...series.map((s) => ({ label: s.name, number: true }))])
</script>

<template>
  <figure class="bars">
    <figcaption>
      <b>{{ title }}</b>
      <slot />
      <span class="note clip">{{ draggedRangeNote || note }}</span>
      <TableToggle />
    </figcaption>
    <div
      v-if="showsTable"
      class="rows"
      tabindex="0"
      role="group"
      :aria-label="title"
      :style="{ maxHeight: `${Math.max(140, height + 26)}px` }"
    >
      <DataTable v-slot="{ row: b, index: i }" :columns :rows="bars">
        <td>
          <RouterLink v-if="b.to" :to="b.to">{{ b.label }}</RouterLink>
          <button v-else-if="onRange" class="link" @click="onRange(i, i)">{{ b.label }}</button>
          <template v-else>{{ b.label }}</template>
        </td>
        <td v-for="(s, k) in series" :key="s.name" class="number">{{ formatCount(b.values[k]) }}</td>
      </DataTable>
    </div>
    <div v-else class="chart note" :class="{ axis }" role="img" :aria-label="title" :style="{ height: `${height}px` }">
      <template v-if="axis">
        <p v-for="part in [0, 0.5, 1]" :key="part" class="level" :style="{ bottom: `${100 * part}%` }">
          <span>{{ formatCompact(axisMax * part) }}</span>
        </p>
      </template>
      <div
        class="plot"
        @pointerdown.left="startDrag"
        @pointermove="moveDrag"
        @pointerup="endDrag"
        @pointercancel="drag = undefined"
      >
        <div
          v-for="(b, i) in bars"
          :key="i"
          class="bar"
          :class="{ leads: b.to || onRange, chosen: draggedRange && i >= draggedRange[0] && i <= draggedRange[1] }"
          :title="tooltipOf(b)"
        >
          <template v-for="(s, k) in series" :key="s.name">
            <i v-if="b.values[k]" :class="s.tone" :style="{ height: `${(100 * b.values[k]) / axisMax}%` }" />
          </template>
          <span v-if="labelledIndexes.includes(i)">{{ b.label }}</span>
        </div>
      </div>
    </div>
  </figure>
</template>

<style scoped>
figcaption {
  display: flex;
  align-items: baseline;
  gap: 10px;
  white-space: nowrap;
}
figcaption span {
  flex: 1;
}
.chart {
  position: relative;
  margin: 4px 0 22px;
  user-select: none;
}
.axis {
  margin: 12px 44px 22px 0;
}
.level {
  position: absolute;
  width: 100%;
  border-top: 1px solid var(--line);
}
.level span {
  position: absolute;
  left: calc(100% + 8px);
  translate: 0 -50%;
  white-space: nowrap;
}
.plot {
  position: relative;
  display: flex;
  height: 100%;
  border-bottom: 1px solid var(--line2);
  touch-action: pan-y;
}
.bar {
  position: relative;
  flex: 1;
  min-width: 0;
  display: flex;
  flex-direction: column-reverse;
  align-items: center;
}
.leads {
  cursor: pointer;
}
.leads:hover,
.chosen {
  background: var(--soft);
}
.bar span {
  position: absolute;
  top: calc(100% + 4px);
  white-space: nowrap;
}
i {
  width: 80%;
  min-height: 1px;
}
.low {
  background: var(--low);
}
.medium {
  background: var(--medium-area);
}
.high {
  background: var(--high);
}
.critical {
  background: var(--critical);
}
.rows {
  overflow: auto;
  background: var(--surface);
}
.rows td,
.rows :deep(th) {
  height: 26px;
  padding: 0 4px;
}
</style>
