<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { layOutAttack, type Attack } from './spread'
import { formatTime } from '../../words/format'

/** The path of an attack from host to host, numbered in the order in which the hosts were reached. */
const { attack } = defineProps<{ attack: Attack }>()
const { t } = useI18n()
const boxWidth = 150
const boxHeight = 44
const columnGap = 60
const rowHeight = 56
/**
 * The hosts with their grid positions. In an item `h`, `h.step` is the host itself, and `h.from` is the item of the
 * preceding host. The host has a `step` of its own: `h.step.step` is the step of the attack that first reached it.
 */
const hosts = computed(() => layOutAttack(attack))
type Place = { column: number; row: number }
const x = (p: Place) => 1 + p.column * (boxWidth + columnGap)
const y = (p: Place) => 1 + p.row * rowHeight
const size = computed(() => ({
  width: Math.max(...hosts.value.map(x)) + boxWidth + 1,
  height: Math.max(...hosts.value.map(y)) + boxHeight + 1,
}))
/** Returns the SVG path of a right-angled line from one box to another. Its last three commands draw the arrowhead. */
const arrowPath = (from: Place, to: Place) =>
  `M${x(from) + boxWidth} ${y(from) + boxHeight / 2} h${columnGap / 2} V${y(to) + boxHeight / 2} H${x(to)} m-7 -4 l7 4 l-7 4`
/**
 * Describes a host by its number among the victims, and by the start time (`first`) and stage of the attack step that
 * reached it. The host where the attack began has no such step.
 */
const caption = ({ order, step }: (typeof hosts.value)[number]['step']) =>
  step
    ? [`${order}.`, formatTime(step.first), step.stage && t(`attacks.stage.${step.stage}`)].filter(Boolean).join(' ')
    : t('spread.start')
</script>

<template>
  <div v-if="hosts.length" class="spread-path" tabindex="0" role="group" :aria-label="t('spread.title')">
    <svg v-bind="size">
      <g v-for="h in hosts" :key="h.step.address" :class="{ victim: h.from }">
        <title>{{ h.step.address }}</title>
        <path v-if="h.from" :d="arrowPath(h.from, h)" />
        <svg :x="x(h)" :y="y(h)" :width="boxWidth" :height="boxHeight">
          <rect x="0.5" y="0.5" :width="boxWidth - 1" :height="boxHeight - 1" rx="6" />
          <text x="8" y="18" class="mono">{{ h.step.address }}</text>
          <text x="8" y="35" class="caption">{{ caption(h.step) }}</text>
        </svg>
      </g>
    </svg>
  </div>
</template>

<style scoped>
.spread-path {
  margin-bottom: 8px;
  overflow-x: auto;
}
svg {
  max-width: none;
}
path {
  fill: none;
  stroke: var(--critical);
}
rect {
  fill: var(--sunken);
  stroke: var(--edge);
}
.victim rect {
  fill: var(--critical-soft);
  stroke: var(--critical);
}
text {
  fill: var(--ink);
}
.caption {
  fill: var(--ink2);
  font-size: 12px;
}
</style>
