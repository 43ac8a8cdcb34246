<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import LiftRemains from './LiftRemains.vue'
import ListSummary from './ListSummary.vue'
import { formatOrderKey } from './order'
import OrderSummary from './OrderSummary.vue'
import OutcomeLabel from './OutcomeLabel.vue'
import SiteEffects from './SiteEffects.vue'
import type { Schemas } from '../../api/client'
import { translateServerText } from '../../words/server-text'

/** Whether one address is blocked: by which orders and lists, at which sites, and what still passes. */
const { blocks } = defineProps<{ blocks: Schemas['StandingOrderList'] }>()
defineEmits<{ changed: [] }>()
const { t } = useI18n()
const maxSitesUnfolded = 6
const effects = computed(() => blocks.address?.effects ?? [])
</script>

<template>
  <div class="address-blocks">
    <b v-if="blocks.address?.outcome"><OutcomeLabel action="block" :outcome="blocks.address.outcome" /></b>
    <LiftRemains :remains="blocks.address?.lifting" :listed="blocks.address?.still_listed" />
    <OrderSummary
      v-for="order in blocks.orders"
      :key="formatOrderKey(order)"
      :order
      :address="blocks.address?.address"
      @changed="$emit('changed')"
    />
    <ListSummary v-for="list in blocks.lists" :key="`${list.issuer} ${list.name}`" :list />
    <details v-if="effects.length" :open="effects.length <= maxSitesUnfolded">
      <summary>{{ t('orders.by_site') }}</summary>
      <div class="sites"><SiteEffects :effects brief /></div>
    </details>
    <div v-if="blocks.address?.not_stopped" class="not-stopped">
      <p class="second">{{ t('orders.not_stopped') }}</p>
      <p v-for="traffic in blocks.address.not_stopped" :key="traffic" class="note">
        {{ translateServerText(traffic) }}
      </p>
    </div>
  </div>
</template>

<style scoped>
.address-blocks,
.sites {
  display: grid;
  gap: 8px;
}
.sites {
  padding-top: 8px;
}
.not-stopped {
  padding-top: 8px;
  border-top: 1px solid var(--line);
}
</style>
