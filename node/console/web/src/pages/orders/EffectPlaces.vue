<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { placeTones } from './order'
import type { Schemas } from '../../api/client'
import { translateServerText } from '../../words/server-text'
import { formatDateTime } from '../../words/time'

/** The state of a block or an isolation at each node, agent and device of one site. */
defineProps<{ places: Schemas['BlockingPlace'][] }>()
const { t } = useI18n()

function formatPlaceState({ state, until, partial }: Schemas['BlockingPlace']) {
  if (partial) return t('orders.state.partial')
  // A block list may have no end, which the node writes as the year 1.
  if (state === 'in_force' && Date.parse(until) < 0) return t('orders.state.in_force')
  return t(`orders.place.state.${state}`, { time: formatDateTime(until) })
}
</script>

<template>
  <div v-for="(place, i) in places" :key="i" class="place">
    <p class="spread">
      <span>{{ t(`orders.place.kind.${place.kind}`, { name: place.name }) }}</span>
      <span :class="place.ends_early ? 'warn' : placeTones[place.state]">
        {{ formatPlaceState(place) }}
      </span>
    </p>
    <p class="note">{{ translateServerText(place.detail) }}</p>
  </div>
</template>

<style scoped>
.place {
  padding-top: 8px;
  overflow-wrap: anywhere;
}
</style>
