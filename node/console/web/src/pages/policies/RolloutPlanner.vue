<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { allSites, nameOf, placeOf } from '../../tree'
import { toBeijingTime } from '../../words/format'
import { formatExactDuration, minuteNs, defaultRolloutPlan } from './policy'

/**
 * Edits the terms and the rollout plan of a policy draft.
 *
 * The terms say which tiers get the policy, whether it is binding, and when it expires. The other terms (labels,
 * requirements and the start time) are kept from the previous version. With the binding 'mandatory', no site may stay
 * on an older version. With 'default', a site may replace the policy with its own of the same name. Without a binding,
 * a site may put the policy on hold.
 *
 * A staged rollout goes in waves: first to the canary sites, then to growing percentages of all sites (`shares`). Each
 * wave is watched for `watch_ns` before the next begins.
 */
const terms = defineModel<Schemas['PolicyTerms']>('terms', { required: true })
const plan = defineModel<Schemas['RolloutPlan'] | undefined>('plan')
const { t } = useI18n()
const staged = computed({
  get: () => !!plan.value,
  set: (on) => (plan.value = on ? defaultRolloutPlan() : undefined),
})
const until = computed({
  get: () => (terms.value.until ? toBeijingTime(terms.value.until).slice(0, 16) : ''),
  set: (at) => (terms.value = { ...terms.value, until: at ? `${at}:00+08:00` : undefined }),
})
/** The sites that can be added as canaries. A `foreign` site is a third-party platform. */
const canaryCandidates = computed(() => allSites().filter((s) => !s.foreign && !plan.value?.canaries?.includes(s.site)))

function addCanary(event: Event) {
  const select = event.target as HTMLSelectElement
  plan.value?.canaries?.push(select.value)
  select.value = ''
}
</script>

<template>
  <div class="fields">
    <label class="labelled">
      {{ t('rollout.tiers') }}
      <select v-model="terms.tiers">
        <option :value="undefined">{{ t('rollout.any_tier') }}</option>
        <option
          v-for="tiers in [['province'], ['city'], ['county'], ['city', 'county']]"
          :key="tiers.join()"
          :value="tiers"
        >
          {{ tiers.map((x) => t(`rollout.tier.${x}`)).join(t('word.comma')) }}
        </option>
      </select>
    </label>
    <label class="labelled">
      {{ t('rollout.binding_label') }}
      <select v-model="terms.binding">
        <option v-for="b in [undefined, 'mandatory', 'default']" :key="String(b)" :value="b">
          {{ t(`rollout.binding.${b ?? 'plain'}`) }}
        </option>
      </select>
    </label>
    <label class="labelled">
      {{ t('rollout.valid_until') }}
      <input v-model="until" type="datetime-local" />
    </label>
  </div>
  <label class="inline">
    <input v-model="staged" type="checkbox" />
    {{ t('rollout.staged') }}
  </label>
  <template v-if="plan">
    <div class="fields">
      <label class="labelled">
        {{ t('rollout.canaries') }}
        <select name="canary" @change="addCanary">
          <option value="">{{ t('rollout.add') }}</option>
          <option v-for="s in canaryCandidates" :key="s.site" :value="s.site">{{ placeOf(s.site) }}</option>
        </select>
      </label>
      <label class="labelled">
        {{ t('rollout.next') }}
        <select v-model="plan.shares">
          <option v-for="shares in [[], [25], [10, 50]]" :key="shares.length" :value="shares">
            {{ [...shares.map((s) => `${s}%`), t('rollout.all')].join(' → ') }}
          </option>
        </select>
      </label>
      <label class="labelled">
        {{ t('rollout.observation_period') }}
        <select v-model="plan.watch_ns">
          <option v-for="m in [1, 5, 30, 240, 1440]" :key="m" :value="m * minuteNs">
            {{ formatExactDuration(m * minuteNs) }}
          </option>
        </select>
      </label>
      <label class="labelled">
        {{ t('rollout.gate') }}
        <select v-model="plan.on_failure">
          <option v-for="f in ['pause', 'rollback']" :key="f" :value="f">{{ t(`rollout.on_failure.${f}`) }}</option>
        </select>
      </label>
    </div>
    <p v-if="plan.canaries?.length" class="inline chosen">
      <button
        v-for="(c, i) in plan.canaries"
        :key="c"
        type="button"
        class="button small"
        @click="plan.canaries.splice(i, 1)"
      >
        {{ nameOf(c) }}
        <X class="icon" role="img" :aria-label="t('rollout.remove')" />
      </button>
    </p>
  </template>
</template>

<style scoped>
.fields {
  display: grid;
  grid-auto-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  gap: 12px;
}
.fields :is(select, input) {
  width: 100%;
}
.chosen {
  flex-wrap: wrap;
}
</style>
