<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Situation } from './situation'
import { detectionGaps } from '../../blind-spots'
import { describeCounts } from '../../compromised'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatCount } from '../../words/format'

/**
 * The headline of a home view. It states how many hosts are compromised. Below it are the number of alert groups, and
 * `situation.limits`, which are sentences on the gaps in these numbers.
 */
const { situation } = defineProps<{ situation: Situation }>()
const { t } = useI18n()
const counts = computed(() => situation.summary?.counts)
/**
 * Whether a fault keeps the selected site from raising alerts. `situation.own` means that the selected site is the one
 * that serves this console.
 */
const isBlind = computed(() =>
  situation.own ? detectionGaps.value.length > 0 : situation.site?.health.state === 'blind',
)
/**
 * The headline's sentence in two parts. `alarming` counts the compromised hosts, and is empty if there are none. `rest`
 * is the full sentence with that part removed.
 */
const answer = computed(() => {
  if (!counts.value) return undefined
  const alarming = counts.value.compromised ? describeCounts({ ...counts.value, highly_suspect: 0 }) : ''
  return { alarming, rest: describeCounts(counts.value).replace(alarming, '') }
})
</script>

<template>
  <div class="headline">
    <h1 v-if="!answer" class="second">{{ t(situation.error ? 'headline.failed' : 'headline.loading') }}</h1>
    <h1 v-else>
      <span class="bad">{{ answer.alarming }}</span>
      <span>{{ answer.rest }}</span>
      <span v-if="!answer.alarming && isBlind" class="warn">{{ t('headline.but_blind') }}</span>
    </h1>
    <div class="views"><slot /></div>
    <p class="second limits">
      <i18n-t
        v-if="situation.groups"
        :keypath="
          situation.groups.partial && !situation.groups.total_complete ? 'headline.groups_at_least' : 'headline.groups'
        "
        :plural="situation.groups.total"
        tag="span"
        scope="global"
      >
        <template #n>
          <RouterLink class="plain figure" to="/alerts">{{ formatCount(situation.groups.total) }}</RouterLink>
        </template>
      </i18n-t>
      <span v-if="situation.groups?.further_steps">
        {{ t('headline.merged_steps', { n: formatCount(situation.groups.total - situation.groups.further_steps) }) }}
      </span>
      <span v-for="limit in situation.limits" :key="limit">{{ limit }}</span>
    </p>
    <ErrorMessage class="error" :text="situation.error" />
  </div>
</template>

<style scoped>
.headline {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px 20px;
  padding: 16px 20px;
}
h1 {
  flex: 1 1 320px;
  font-size: 24px;
  line-height: 34px;
  font-weight: 600;
}
.views {
  font-size: 13px;
  line-height: 20px;
}
.limits,
.error {
  flex: 100%;
}
.limits {
  min-height: 20px;
}
.limits > span:lang(en) {
  margin-right: 0.3em;
}
@media (max-width: 700px) {
  .headline {
    padding: 12px 16px;
  }
  h1 {
    font-size: 20px;
    line-height: 28px;
  }
  .views {
    order: 1;
    margin-top: 6px;
  }
}
</style>
