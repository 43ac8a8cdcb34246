<script setup lang="ts">
import type { Orders } from './orders'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import ConfirmHostsDialog from '../alerts/ConfirmHostsDialog.vue'
import DecisionFeedback from '../alerts/DecisionFeedback.vue'
import GiveOrderDialog from '../orders/GiveOrderDialog.vue'

/**
 * Asks the user to confirm an order to block an attacker or isolate a host, and shows the reason if it is refused.
 * `triage.confirming` holds the order that awaits confirmation. Its `doubt` says why the block may have no effect.
 */
const { orders } = defineProps<{ orders: Orders }>()
const { triage, error, proposal, changed } = orders
</script>

<template>
  <ErrorMessage :text="error" />
  <DecisionFeedback :triage />
  <GiveOrderDialog v-if="proposal" :proposal :changed @close="proposal = undefined" />
  <ConfirmHostsDialog
    v-if="triage.confirming"
    :verb="triage.confirming.details.verb"
    :hosts="triage.confirming.hosts"
    :doubt="triage.confirming.doubt"
    :error="triage.error"
    @confirm="triage.confirm"
    @cancel="triage.dismiss"
  />
</template>
