<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Meter from '../../parts/Meter.vue'
import { nameOf } from '../../tree'
import { formatTime, formatNames } from '../../words/format'
import { formatExactDuration, sitesInStates, type PolicySiteStatus, type Rollout } from './policy'

/**
 * The waves of a policy's rollout, from left to right. Each count includes the sites of earlier waves.
 *
 * A wave's `share` is the percentage of all sites that it reaches. A share of 0 marks the canaries, the few sites that
 * go first. `opened` is when the wave started, and `passed` is when it passed its health check.
 */
const { rollout, sites } = defineProps<{ rollout: Rollout; sites: PolicySiteStatus[] }>()
const { t } = useI18n()

function describeWave(wave: Rollout['waves'][number], reached: PolicySiteStatus[]) {
  const observationTime = formatExactDuration(rollout.watch_ns)
  if (!wave.share)
    return t('rollout.canary_summary', {
      names: formatNames(reached.map((s) => nameOf(s.site))),
      watch: observationTime,
    })
  if (!wave.opened) return t('rollout.wave_pending')
  const opened = formatTime(wave.opened)
  if (wave.passed) return t('rollout.wave_passed', { opened, passed: formatTime(wave.passed) })
  // A site in one of these states has yet to report its final result for the version.
  const pendingCount = sitesInStates(reached, 'issued', 'received', 'waiting').length
  return t(pendingCount ? 'rollout.wave_waiting' : 'rollout.wave_observing', {
    opened,
    n: pendingCount,
    watch: observationTime,
  })
}

const waves = computed(() =>
  rollout.waves.map((wave, i) => {
    // A site's `wave` is the number of the wave that includes it, counted from 1.
    const reached = sites.filter((s) => (s.wave ?? 0) <= i + 1)
    const partialWaveKey = wave.share ? 'rollout.site_share' : 'rollout.canaries'
    const name = t(wave.share === 100 ? 'rollout.all' : partialWaveKey, wave)
    return {
      ...wave,
      name,
      // `n` of `all` sites have applied the version. The message 'policies.active_count' uses these names.
      n: sitesInStates(reached, 'applied').length,
      all: reached.length,
      description: describeWave(wave, reached),
      current: !!wave.opened && !wave.passed,
    }
  }),
)
</script>

<template>
  <ol class="waves">
    <li
      v-for="w in waves"
      :key="w.share"
      :style="{ flexGrow: 50 + w.share }"
      :aria-current="w.current ? 'step' : undefined"
    >
      <p class="spread" :class="{ second: !w.current }">
        <b class="inline">
          <Check v-if="w.passed" class="icon" role="img" :aria-label="t('rollout.passed_icon')" />
          {{ w.name }}
        </b>
        <span v-if="w.current || (w.passed && w.share === 100)" role="status">{{ t('policies.active_count', w) }}</span>
        <span v-else>{{ t('rollout.sites', w.all) }}</span>
      </p>
      <Meter
        :fraction="w.opened ? w.n / w.all : 0"
        :tone="w.current && rollout.state === 'paused' ? 'medium' : 'accent'"
      />
      <p class="note">{{ w.description }}</p>
    </li>
  </ol>
</template>

<style scoped>
.waves {
  display: flex;
  gap: 16px;
  margin: 16px 0 0;
  padding: 0;
  list-style: none;
}
li {
  flex-basis: 0;
}
li .meter {
  height: 6px;
  margin: 6px 0;
}
</style>
