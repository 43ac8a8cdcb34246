<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { stateTones } from './order'
import type { Schemas } from '../../api/client'
import { translateServerText } from '../../words/server-text'
import { formatDateTime } from '../../words/time'

/** The state of a block or an isolation at each node, agent and device of one site. */
defineProps<{ places: Schemas['BlockingPlace'][] }>()
const { t } = useI18n()
</script>

<template>
  <div v-for="(place, i) in places" :key="i" class="place">
    <p class="spread">
      <span>{{ t(`orders.place.kind.${place.kind}`, { name: place.name }) }}</span>
      <span :class="stateTones[place.state]">
        {{ t(`orders.place.state.${place.state}`, { time: formatDateTime(place.until) }) }}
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
