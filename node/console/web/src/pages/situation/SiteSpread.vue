<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import SpreadArcs from './SpreadArcs.vue'
import { layOutSpread, type SiteStep } from './spread'
import { sum } from '../../alert-stats'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { nameOf } from '../../tree'
import { formatMinute } from '../../words/time'

/** Draws the sites of one intrusion in order of time. It needs no map, and names no host. */
const { campaign } = defineProps<{ campaign: Schemas['CompromiseCampaign'] }>()
const { t } = useI18n()
const maxBoxes = 5
const width = 620
const arcsHeight = 34
const layout = computed(() => layOutSpread(campaign.spread ?? [], maxBoxes, width, arcsHeight))
const labelBox = (steps: SiteStep[]) =>
  steps.length > 1 ? t('wall.campaign.more_sites', { n: steps.length }) : nameOf(steps[0]!.site)
const caveats = computed(() =>
  joinParts(
    !!campaign.pending?.length && t('wall.campaign.pending', { n: campaign.pending.length }),
    !!campaign.unsearched?.length && t('wall.campaign.unsearched', { n: campaign.unsearched.length }),
  ),
)
</script>

<template>
  <div class="site-spread" :style="{ width: `${width}px`, paddingTop: `${arcsHeight}px` }">
    <SpreadArcs :links="layout.links" :gap="6" :max-rise="arcsHeight - 4" />
    <ol>
      <li v-for="{ steps, x } in layout.boxes" :key="x">
        <p class="clip">
          <b>{{ labelBox(steps) }}</b>
        </p>
        <p class="note">{{ t('wall.campaign.hosts', sum(steps.map((step) => step.hosts))) }}</p>
        <p class="note clip">{{ formatMinute(steps[0]!.first) }}</p>
      </li>
    </ol>
    <p class="spread note">
      <span>{{ t('wall.campaign.legend') }}</span>
      <span class="warn">{{ caveats }}</span>
    </p>
  </div>
</template>

<style scoped>
.site-spread {
  position: relative;
}
ol {
  display: flex;
  justify-content: space-around;
  margin: 0 0 4px;
  padding: 0;
  list-style: none;
}
li {
  width: 114px;
  padding: 2px 4px;
  border: 1px solid var(--critical);
  border-radius: 6px;
  text-align: center;
}
</style>
