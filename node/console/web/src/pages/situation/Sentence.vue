<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Situation } from './situation'
import { detectionGaps } from '../../blind-spots'
import { now } from '../../clock'
import { deadlineStatus } from '../../deadline'
import { nameOf } from '../../tree'
import { unclaimedGroups } from '../../watch'
import { formatAge } from '../../words/format'
import { formatDuration } from '../../words/time'

/** The summary sentence: that the link is down, or how many items need a person. It reports that none does only when that is known. */
const { s } = defineProps<{ s: Situation }>()
const { t } = useI18n()
const first = computed(() => (s.needs[0]?.clock?.due ? deadlineStatus(s.needs[0].clock, now.value) : undefined))
</script>

<template>
  <h1 class="title">
    <i18n-t v-if="s.cut" keypath="situation.cut" scope="global">
      <template #site>{{ nameOf(s.site?.parent ?? '') }}</template>
      <template #time>
        <span class="bad">{{ formatAge(s.cut, now) }}</span>
      </template>
    </i18n-t>
    <span v-else-if="s.own && detectionGaps.length && !first" class="bad">
      {{ t('blind.opening', s.needs.length) }}
    </span>
    <i18n-t
      v-else-if="first"
      :keypath="first.state === 'over' ? 'situation.over' : 'situation.left'"
      :plural="s.needs.length"
      scope="global"
    >
      <template #n>{{ s.needs.length }}</template>
      <template #time>
        <span :class="{ bad: first.red }">{{ formatDuration(first.ms) }}</span>
      </template>
    </i18n-t>
    <i18n-t v-else-if="s.needs[0]?.since" keypath="situation.waited" :plural="s.needs.length" scope="global">
      <template #n>{{ s.needs.length }}</template>
      <template #time>
        <span :class="{ bad: s.needs[0].urgent }">{{ formatAge(s.needs[0].since, now) }}</span>
      </template>
    </i18n-t>
    <template v-else>{{ unclaimedGroups ? t('situation.needs', s.needs.length) : t('situation.asking') }}</template>
  </h1>
</template>
