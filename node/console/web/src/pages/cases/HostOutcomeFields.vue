<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatHost, hostOutcomes, type TicketHost } from './host-outcomes'

/** Asks for the outcome of each host of a ticket. The model holds the user's choices, by the keys of the hosts. */
const { hosts } = defineProps<{ hosts: TicketHost[]; required: boolean }>()
const chosen = defineModel<Record<string, string>>({ required: true })
const { t } = useI18n()

const findOutcome = (host: TicketHost) => chosen.value[host.key ?? ''] || host.outcome || ''
const isAnyOpen = computed(() => hosts.some((host) => findOutcome(host) === 'open'))
const unsettled = computed(() => hosts.filter((host) => !host.outcome || host.outcome === 'open'))

function choose(targets: TicketHost[], event: Event) {
  const outcome = (event.target as HTMLSelectElement).value
  chosen.value = { ...chosen.value, ...Object.fromEntries(targets.map((host) => [host.key ?? '', outcome])) }
}
</script>

<template>
  <label v-if="unsettled.length > 1" class="spread">
    <b>{{ t('received_ticket.all_hosts') }}</b>
    <select name="all_outcomes" @change="choose(unsettled, $event)">
      <option value="">{{ t('received_ticket.outcome.none') }}</option>
      <option v-for="outcome in hostOutcomes" :key="outcome" :value="outcome">
        {{ t(`received_ticket.outcome.${outcome}`) }}
      </option>
    </select>
  </label>
  <label v-for="host in hosts" :key="host.key" class="spread">
    <bdi translate="no">{{ formatHost(host) }}</bdi>
    <select name="outcome" :value="findOutcome(host)" :required @change="choose([host], $event)">
      <option v-if="!host.outcome" value="">{{ t('received_ticket.outcome.none') }}</option>
      <option v-for="outcome in hostOutcomes" :key="outcome" :value="outcome">
        {{ t(`received_ticket.outcome.${outcome}`) }}
      </option>
    </select>
  </label>
  <p v-if="isAnyOpen" class="note">{{ t('received_ticket.stays_open') }}</p>
</template>
