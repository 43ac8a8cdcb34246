<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import Meter from '../../parts/Meter.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf, tree } from '../../tree'
import { formatNames } from '../../words/format'
import { exceedsLimit, policyParams, type Policy, type Rollout } from './policy'

/**
 * Shows the gate of a staged policy rollout: the limits that each wave of sites must meet before the rollout continues.
 * While the gate is measuring, the values are live. Afterwards they are those on which it decided.
 */
const { policy, rollout } = defineProps<{ policy: Policy; rollout: Rollout }>()
const { t } = useI18n()
/** Only the issuing site measures, and only until the rollout ends or a reading exceeds its limit. */
const isMeasuring = computed(
  () =>
    policy.issuer === tree.root?.site &&
    ['running', 'paused'].includes(rollout.state) &&
    !rollout.gate.some(exceedsLimit),
)
const { data: liveReadings, error } = useLoad(
  async (o) =>
    isMeasuring.value
      ? unwrap(client.GET('/api/v1/policies/{kind}/{name}/gate', { ...o, params: { path: policyParams(policy).path } }))
      : undefined,
  { every: 5000, watch: () => [isMeasuring.value, rollout.version] },
)
const readings = computed(() => liveReadings.value ?? rollout.gate)
const rounded = (n: number) => Number(n.toFixed(n < 1 ? 2 : 1))
</script>

<template>
  <ContentSection v-if="readings.length || error" :title="t('rollout.gate')">
    <template #end>
      <span class="note">{{ t(`rollout.on_failure.${rollout.on_failure}`) }}</span>
    </template>
    <ErrorMessage :text="error" />
    <ul class="gate">
      <li v-for="r in readings" :key="r.measure">
        <p class="spread" :class="{ bad: exceedsLimit(r) }">
          {{ t(`rollout.measure.${r.measure}`) }}
          <b>{{ t(`rollout.value.${r.measure}`, { v: rounded(r.value) }) }}</b>
        </p>
        <Meter :fraction="r.value / r.limit" :tone="exceedsLimit(r) ? 'critical' : 'low'" />
        <p class="note">{{ t('rollout.at_most', { limit: t(`rollout.value.${r.measure}`, { v: r.limit }) }) }}</p>
        <p v-if="exceedsLimit(r)" class="note bad">{{ formatNames((r.sites ?? []).map(nameOf)) }}</p>
      </li>
    </ul>
  </ContentSection>
</template>

<style scoped>
.gate {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 12px 20px;
}
.meter {
  margin: 3px 0;
}
</style>
