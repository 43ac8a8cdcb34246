<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Overview } from './risk'

/** The partial scores of the security posture as a radar chart. A part without a score stays at the centre. */
const { posture } = defineProps<{ posture: Pick<Overview, 'parts'> }>()
const { t } = useI18n()
const radius = 66

/** Returns the place of a score on the axis of the part with an index. */
function locate(index: number, score: number) {
  const angle = (2 * Math.PI * index) / posture.parts.length
  const distance = (radius * score) / 100
  return { x: Math.round(distance * Math.sin(angle)), y: Math.round(-distance * Math.cos(angle)) }
}
const outline = (scoreOf: (index: number) => number) =>
  posture.parts.map((_, i) => Object.values(locate(i, scoreOf(i))).join(',')).join(' ')
const labels = computed(() =>
  posture.parts.map((part, i) => {
    const { x, y } = locate(i, 112)
    const anchor = ['end', 'middle', 'start'][Math.sign(x) + 1]
    return { x, y: y + (y > 0 ? 12 : 0), anchor, text: `${t(`posture.part.${part.name}`)} ${part.score ?? '—'}` }
  }),
)
</script>

<template>
  <svg class="radar" viewBox="-150 -95 300 180" role="img" :aria-label="labels.map((l) => l.text).join(', ')">
    <polygon v-for="level in [50, 100]" :key="level" class="grid" :points="outline(() => level)" />
    <polygon class="scores" :points="outline((i) => posture.parts[i]!.score ?? 0)" />
    <text v-for="label in labels" :key="label.text" :x="label.x" :y="label.y" :text-anchor="label.anchor">
      {{ label.text }}
    </text>
  </svg>
</template>

<style scoped>
.grid {
  fill: none;
  stroke: var(--edge);
}
.scores {
  fill: var(--accent);
  fill-opacity: 0.25;
  stroke: var(--accent);
  stroke-width: 2;
}
text {
  fill: var(--ink2);
  font-size: 12px;
}
</style>
