<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { disconnectedSince, nameOf, tree } from '../../tree'

/** Draws this site between its parent and its sources of traffic and logs. A link that carries nothing is dashed. */
const { t } = useI18n()
const centre = { x: 150, y: 90 }
const neighbours = computed(() => {
  const captures = tree.status?.capture?.filter((c) => c.kind === 'interface' && c.state === 'running').length ?? 0
  const inputs = tree.status?.inputs?.length ?? 0
  const sources = [
    { x: 72, y: 156, label: t(captures ? 'wall.traffic' : 'wall.no_traffic'), isUp: captures > 0 },
    { x: 228, y: 156, label: t(inputs ? 'wall.logs' : 'wall.no_logs'), isUp: inputs > 0 },
  ]
  const parent = tree.root?.parent
  return parent ? [{ x: 150, y: 24, label: nameOf(parent), isUp: !disconnectedSince.value }, ...sources] : sources
})
const boxes = computed(() => [...neighbours.value, { ...centre, label: nameOf(tree.root?.site ?? ''), isUp: true }])
</script>

<template>
  <svg class="topology" viewBox="0 0 300 180" role="img" :aria-label="boxes.map((b) => b.label).join(', ')">
    <line
      v-for="n in neighbours"
      :key="n.label"
      :class="{ down: !n.isUp }"
      :x1="centre.x"
      :y1="centre.y"
      :x2="n.x"
      :y2="n.y"
    />
    <g v-for="box in boxes" :key="box.label" :transform="`translate(${box.x} ${box.y})`">
      <rect :class="{ down: !box.isUp }" x="-66" y="-15" width="132" height="30" rx="6" />
      <text y="4" text-anchor="middle">{{ box.label }}</text>
    </g>
  </svg>
</template>

<style scoped>
line,
rect {
  fill: var(--surface);
  stroke: var(--accent);
}
.down {
  stroke: var(--edge);
  stroke-dasharray: 4 3;
}
text {
  fill: var(--ink2);
  font-size: 12px;
}
</style>
