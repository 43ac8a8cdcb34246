<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { scoreTone, type Overview } from './risk'
import Meter from '../../parts/Meter.vue'

/**
 * The five partial scores of the security posture, each with its change since yesterday. Each links to the page that
 * shows its inputs.
 */
const { posture } = defineProps<{ posture: Overview }>()
const { t } = useI18n()
function change(i: number): string {
  const by = (posture.parts[i]?.score ?? NaN) - (posture.yesterday?.parts[i]?.score ?? NaN)
  return Number.isNaN(by) ? '' : by.toLocaleString('en', { signDisplay: 'exceptZero' })
}
</script>

<template>
  <div>
    <p class="note">{{ t('posture.score_help') }}</p>
    <RouterLink
      v-for="(p, i) in posture.parts"
      :key="p.name"
      class="plain part"
      :to="`/risk?part=${p.name}`"
      :aria-current="false"
    >
      {{ t(`posture.part.${p.name}`) }}
      <Meter :fraction="(p.score ?? 0) / 100" :tone="scoreTone(p.score)" />
      <b class="number" :class="{ bad: scoreTone(p.score) === 'critical' }">{{ p.score ?? '—' }}</b>
      <span v-if="posture.yesterday" class="note number" :title="t('posture.change')">{{ change(i) }}</span>
    </RouterLink>
  </div>
</template>

<style scoped>
.part {
  display: grid;
  grid-template-columns: 5.5em 1fr;
  grid-auto-flow: column;
  grid-auto-columns: 2.2em;
  align-items: center;
  gap: 8px;
  min-height: var(--row, 24px);
}
</style>
