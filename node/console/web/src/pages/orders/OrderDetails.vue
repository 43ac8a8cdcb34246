<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ChangeOrderDialog from './ChangeOrderDialog.vue'
import HistoryEntries from './HistoryEntries.vue'
import { formatOrderKey, isActive, parseOrderKey } from './order'
import OrderButtons from './OrderButtons.vue'
import OrderState from './OrderState.vue'
import SiteEffects from './SiteEffects.vue'
import { formatOrder, formatScope, formatTarget } from './wording'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { siteOnly } from '../../scope'
import { hasRight } from '../../session'
import { placeOf } from '../../tree'
import { formatDateTime } from '../../words/time'
import { addressLink } from '../assets/assets'

/** The panel of one order: its changes, and its state at each site and place. */
const { orderKey } = defineProps<{ orderKey: string }>()
const emit = defineEmits<{ changed: []; close: [] }>()
const { t } = useI18n()
const params = { query: parseOrderKey(orderKey) }
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/orders', { ...o, params })), { every: 2000 })
const order = computed(() => data.value?.orders.find((o) => formatOrderKey(o) === orderKey))
const mayLiftBySite = computed(() => order.value?.may_change && order.value.sites.wanted > 1 && hasRight('triage'))
/** An isolated host may have other addresses than the one in its order. */
const hasMoved = computed(
  () => order.value?.action === 'isolate' && order.value.addresses.join() !== order.value.target,
)
const maxAddressLinks = 8
const linkedAddresses = computed(() => order.value?.addresses.filter((a) => !a.includes('/')).slice(0, maxAddressLinks))
const siteToLift = ref<string>()

function refresh() {
  emit('changed')
  void reload()
}
</script>

<template>
  <ContentSection>
    <p class="spread second">
      <span>{{ order && formatScope(order) }}</span>
      <CloseButton @click="emit('close')" />
    </p>
    <ErrorMessage :text="error" />
    <template v-if="order">
      <h2 class="title" translate="no">{{ formatOrder(order) }}</h2>
      <p v-if="order.addresses.length > 3" class="mono note targets">{{ order.addresses.join(', ') }}</p>
      <OrderState :order />
      <p v-if="isActive(order)" class="second">{{ t('orders.ends', { time: formatDateTime(order.until) }) }}</p>
      <p v-if="order.direct" class="note">{{ t('orders.direct') }}</p>
      <OrderButtons :order @changed="refresh" />
      <p class="inline links">
        <RouterLink v-for="address in linkedAddresses" :key="address" :to="addressLink(address, order.site)">
          {{ t('orders.about_address', { address }) }}
        </RouterLink>
        <RouterLink v-if="order.group" :to="`/alerts/${order.group}`">{{ t('response_actions.alerts') }}</RouterLink>
      </p>
    </template>
    <p v-else-if="data" class="second">{{ t('orders.gone') }}</p>
  </ContentSection>
  <ContentSection v-if="order?.history.length" :title="t('orders.history.title')">
    <HistoryEntries :orders="[order]" />
  </ContentSection>
  <ContentSection v-if="order?.effects.length" :title="t('orders.by_site')">
    <SiteEffects v-slot="{ effect }" :effects="order.effects" :shows-target="hasMoved">
      <button v-if="mayLiftBySite" class="link" @click="siteToLift = effect.site">
        {{ t('orders.lift.at_site') }}…
      </button>
    </SiteEffects>
    <ChangeOrderDialog
      v-if="siteToLift"
      verb="lift"
      :selectors="[{ target: order.id, site: siteOnly(siteToLift) }]"
      :action="order.action"
      :target="formatTarget(order)"
      :scope="t('orders.scope.alone', { site: placeOf(siteToLift) })"
      :until="order.until"
      @changed="refresh"
      @close="siteToLift = undefined"
    />
  </ContentSection>
</template>

<style scoped>
.links {
  flex-wrap: wrap;
  gap: 4px 16px;
}
.targets {
  max-height: 120px;
  overflow: auto;
}
</style>
