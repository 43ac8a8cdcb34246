<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Situation } from './situation'
import { detectionGaps } from '../../blind-spots'
import { now } from '../../clock'
import { deadlineStatus } from '../../deadline'
import { nameOf } from '../../tree'
import { unclaimedGroups } from '../../polling'
import { formatAge } from '../../words/format'
import { formatDuration } from '../../words/time'

/**
 * The headline of the situation page. It says that the link to the parent site is down, or how many items need
 * attention.
 *
 * `situation.needs` lists those items, most urgent first. `situation.cut` is the time at which the link was lost.
 * `situation.own` is true if the page shows this site rather than one below it.
 */
const { situation } = defineProps<{ situation: Situation }>()
const { t } = useI18n()
/** The status of the most urgent item's deadline (`clock`), if it has a due time. */
const firstDeadline = computed(() =>
  situation.needs[0]?.clock?.due ? deadlineStatus(situation.needs[0].clock, now.value) : undefined,
)
</script>

<template>
  <h1 class="title">
    <i18n-t v-if="situation.cut" keypath="situation.cut" scope="global">
      <template #site>{{ nameOf(situation.site?.parent ?? '') }}</template>
      <template #time>
        <span class="bad">{{ formatAge(situation.cut, now) }}</span>
      </template>
    </i18n-t>
    <span v-else-if="situation.own && detectionGaps.length && !firstDeadline" class="bad">
      {{ t('blind_spots.summary', situation.needs.length) }}
    </span>
    <i18n-t
      v-else-if="firstDeadline"
      :keypath="firstDeadline.state === 'over' ? 'situation.summary_overdue' : 'situation.summary_time_left'"
      :plural="situation.needs.length"
      scope="global"
    >
      <template #n>{{ situation.needs.length }}</template>
      <template #time>
        <span :class="{ bad: firstDeadline.red }">{{ formatDuration(firstDeadline.ms) }}</span>
      </template>
    </i18n-t>
    <i18n-t
      v-else-if="situation.needs[0]?.since"
      keypath="situation.summary_waiting"
      :plural="situation.needs.length"
      scope="global"
    >
      <template #n>{{ situation.needs.length }}</template>
      <template #time>
        <span :class="{ bad: situation.needs[0].urgent }">{{ formatAge(situation.needs[0].since, now) }}</span>
      </template>
    </i18n-t>
    <template v-else>
      <!-- "Nothing needs attention" must not appear before the unclaimed alert groups have loaded. -->
      {{ unclaimedGroups ? t('situation.summary', situation.needs.length) : t('situation.loading') }}
    </template>
  </h1>
</template>
