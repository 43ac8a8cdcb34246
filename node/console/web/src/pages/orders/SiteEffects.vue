<script setup lang="ts">
import { computed } from 'vue'
import EffectPlaces from './EffectPlaces.vue'
import { outcomeTones } from './order'
import { formatOutcome } from './wording'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { placeOf } from '../../tree'
import { translateServerText } from '../../words/server-text'

type Effect = Schemas['BlockingEffect']

/**
 * What a block or an isolation achieves at each site, those that need attention first. `brief` leaves out the places at
 * which it is in force. `showsTarget` names the address of each effect.
 */
const { effects, brief } = defineProps<{ effects: Effect[]; brief?: boolean; showsTarget?: boolean }>()
const states = Object.keys(outcomeTones)
const sorted = computed(() =>
  effects.toSorted((a, b) => states.indexOf(a.outcome.state) - states.indexOf(b.outcome.state)),
)
const listPlaces = ({ places }: Effect) =>
  places.filter((p) => !brief || p.state !== 'in_force' || p.partial || p.ends_early)
</script>

<template>
  <div v-for="e in sorted" :key="`${e.site} ${e.target}`" class="effect">
    <p class="spread">
      <b>{{ joinParts(placeOf(e.site), showsTarget && e.target) }}</b>
      <b :class="outcomeTones[e.outcome.state]">{{ formatOutcome(e.outcome) }}</b>
    </p>
    <EffectPlaces v-if="e.places.length" :places="listPlaces(e)" />
    <p v-else class="note">{{ translateServerText(e.summary) }}</p>
    <slot :effect="e" />
  </div>
</template>

<style scoped>
.effect + .effect {
  padding-top: 8px;
  border-top: 1px solid var(--line);
}
.spread > :last-child {
  flex: none;
}
</style>
