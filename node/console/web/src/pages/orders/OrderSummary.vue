<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { isActive, linkToOrder, type Order } from './order'
import OrderButtons from './OrderButtons.vue'
import OrderState from './OrderState.vue'
import { formatOrder, formatScope } from './wording'
import { joinParts } from '../../cases'
import { formatDateTime } from '../../words/time'
import { formatPerson } from '../alerts/group'

/** One order in the side column of an incident, or of the `address` that its buttons then mean. */
defineProps<{ order: Order; address?: string }>()
defineEmits<{ changed: [] }>()
const { t } = useI18n()
</script>

<template>
  <div class="order-summary">
    <RouterLink :to="linkToOrder(order)" translate="no">{{ formatOrder(order) }}</RouterLink>
    <p class="note">
      {{ joinParts(formatScope(order), formatPerson(order.by), !order.direct && formatDateTime(order.at)) }}
      ·
      {{ t(isActive(order) ? 'orders.ends' : 'orders.ended', { time: formatDateTime(order.lifted ?? order.until) }) }}
    </p>
    <p v-if="order.reason" class="note" translate="no">{{ order.reason }}</p>
    <OrderState :order />
    <OrderButtons :order :address @changed="$emit('changed')" />
  </div>
</template>

<style scoped>
.order-summary {
  display: grid;
  gap: 4px;
  padding-block: 4px;
  overflow-wrap: anywhere;
}
</style>
