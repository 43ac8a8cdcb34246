<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../../url-state'
import type { Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { formatDateTime, formatMinute } from '../../words/time'

/** A score from 0 to 100 over time. It holds until it changes, so it is drawn in steps. */
const { points = [], small } = defineProps<{ points?: Schemas['FleetPoint'][]; small?: boolean }>()
const { t } = useI18n()
/** Set in the URL when the user wants tables instead of charts. */
const table = useParam('table')
/** The SVG path of the score, in a 100 × 100 box whose x axis runs from the first point to the present. */
const stepPath = computed(() => {
  const times = points.map((p) => Date.parse(p.at))
  const span = Math.max(serverTime(), ...times) - times[0]! + 1000 // the extra second keeps the span above zero
  const segments = points.map((point, i) => {
    const x = (100 * (times[i]! - times[0]!)) / span
    const y = 100 - point.score
    return i === 0 ? `M0 ${y}` : `H${x}V${y}`
  })
  return `${segments.join('')}H100`
})
</script>

<template>
  <table v-if="table && !small" :aria-label="t('hosts.column.trend')">
    <tbody>
      <tr v-for="(p, i) in points" :key="i">
        <th scope="row">{{ formatDateTime(p.at) }}</th>
        <td class="number">{{ p.score }}</td>
      </tr>
    </tbody>
  </table>
  <figure v-else-if="points[0]" :class="{ small }">
    <svg
      viewBox="0 0 100 100"
      preserveAspectRatio="none"
      role="img"
      :aria-label="t('hosts.score_change', { from: points[0].score, to: points.at(-1)?.score })"
    >
      <path class="area" :d="`${stepPath}V100H0Z`" />
      <!-- Dashed guide lines at the scores 100 and 60. -->
      <path v-if="!small" class="rule" d="M0 0H100M0 40H100" />
      <path :d="stepPath" />
    </svg>
    <figcaption v-if="!small" class="spread note">
      <span>{{ formatMinute(points[0].at) }}</span>
      <span>{{ t('hosts.rules') }}</span>
      <span>{{ t('hosts.now') }}</span>
    </figcaption>
  </figure>
</template>

<style scoped>
svg {
  display: block;
  width: 100%;
  height: 60px;
  overflow: visible;
}
.small svg {
  max-width: 96px;
  height: 22px;
}
path {
  fill: none;
  stroke: var(--low-text);
  stroke-width: 1.5;
  vector-effect: non-scaling-stroke;
}
.area {
  fill: var(--land1);
  stroke: none;
}
.rule {
  stroke: var(--line2);
  stroke-width: 1;
  stroke-dasharray: 3 3;
}
</style>
