<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import PartyLink from './PartyLink.vue'
import { findVictims, partyKey, type Step } from './story'
import type { Schemas } from '../../api/client'
import CertaintyMark from '../../parts/CertaintyMark.vue'
import SideSection from '../../parts/SideSection.vue'
import { placeOf, tree } from '../../tree'
import { formatCount } from '../../words/format'
import { formatDateTime } from '../../words/time'

/**
 * Lists the hosts (victims) that an attacker or an account has acted on, and the period of that activity.
 *
 * `steps` are the actions in its timeline, and a party is a host in a step. `activity.victims` and `activity.groups`
 * are the total numbers of hosts and of alert groups.
 */
const { steps } = defineProps<{
  activity: Pick<Schemas['CompromiseAttacker'], 'first' | 'last' | 'groups' | 'victims'>
  steps: Step[]
}>()
const { t } = useI18n()
const maxVictims = 20
const victims = computed(() => findVictims(steps).slice(0, maxVictims))
</script>

<template>
  <SideSection
    v-if="victims.length"
    :title="t('compromised.column.victims')"
    :note="activity.victims > maxVictims ? t('word.of', { n: formatCount(activity.victims) }) : undefined"
  >
    <p v-for="{ party, step } in victims" :key="partyKey(party)" class="victim spread">
      <span class="inline">
        <PartyLink :party :step />
        <span v-if="party.site && tree.root?.children.length" class="note">{{ placeOf(party.site) }}</span>
      </span>
      <CertaintyMark v-if="party.certainty" :certainty="party.certainty" />
    </p>
  </SideSection>
  <SideSection :title="t('alerts.span.7d')">
    <dl>
      <dt>{{ t('compromised.column.first') }}</dt>
      <dd>{{ formatDateTime(activity.first) }}</dd>
      <dt>{{ t('compromised.column.last') }}</dt>
      <dd>{{ formatDateTime(activity.last) }}</dd>
      <dt>{{ t('compromised.column.groups') }}</dt>
      <dd>{{ formatCount(activity.groups) }}</dd>
    </dl>
  </SideSection>
</template>

<style scoped>
.victim {
  min-height: 28px;
}
</style>
