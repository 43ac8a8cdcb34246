<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'
import { translateValue } from '../../words/node'

/**
 * Shows the people whom a ticket has reached. If it is not `sent` yet, shows those whom it would reach. Only the
 * ticket's own site knows their names. A ticket asks a unit, an organisation that a site looks after, to fix a problem.
 */
const { view, sent } = defineProps<{ view: CaseView; sent?: boolean }>()
const { t } = useI18n()
const reach = computed(() => (sent ? view.reach : view.reach_if_sent))
const reachesNobody = computed(() => reach.value?.state === 'nobody' || reach.value?.state === 'failed')
function messageKey() {
  if (!reach.value) return 'tickets.notification.unsent.below' // a site below will notify the unit
  return `tickets.notification.${sent ? 'sent' : 'unsent'}.${reach.value.state}`
}
const message = computed(() => t(messageKey(), { unit: view.unit?.name, site: nameOf(view.site) }))
/**
 * Lists a person's channels: those that have delivered the message (`via`), are `waiting` to, or have `failed`. Before
 * the ticket is sent, the channels are named without a status.
 */
function describeDeliveries(person: Schemas['CaseRecipient']): string {
  function labelsOf(status: 'via' | 'waiting' | 'failed') {
    const key = `tickets.notification.${sent ? status : 'via'}`
    return (person[status] ?? []).map((channel) => t(key, { way: translateValue('tickets.channel', channel) }))
  }
  return (
    joinParts(...labelsOf('via'), ...labelsOf('waiting'), ...labelsOf('failed')) ||
    t('tickets.notification.unreachable')
  )
}
</script>

<template>
  <div class="reach" :class="{ missed: reachesNobody }">
    <p :class="{ bad: reachesNobody }">
      <component :is="reachesNobody ? 'b' : 'span'">{{ message }}</component>
      {{ reachesNobody && sent && !view.closed ? t('tickets.notification.phone_advice') : '' }}
    </p>
    <p v-for="(p, i) in reach?.people" :key="i" class="person">
      <b>{{ p.name }}</b>
      <span class="second">{{ describeDeliveries(p) }}</span>
    </p>
    <!-- The links need the right to view the site ("look"), and appear only at the ticket's own site. -->
    <template v-if="reachesNobody && hasRight('look') && view.site === tree.root?.site">
      <RouterLink v-if="reach?.state === 'failed'" class="link" to="/duty/notices">
        {{ t('tickets.notification.deliveries') }}
      </RouterLink>
      <RouterLink v-else class="link" to="/assets/contacts">{{ t('cases.open_directory') }}</RouterLink>
    </template>
  </div>
</template>

<style scoped>
.reach {
  display: grid;
  justify-items: start;
  gap: 2px;
  overflow-wrap: anywhere;
}
.missed {
  padding: 8px 12px;
  border-radius: 6px;
  background: var(--critical-soft);
}
.person b {
  margin-right: 8px;
}
</style>
