<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ChangeOrderDialog from './ChangeOrderDialog.vue'
import EffectPlaces from './EffectPlaces.vue'
import HistoryEntries from './HistoryEntries.vue'
import { formatOrderKey, isActive, parseOrderKey, stateTones } from './order'
import OrderButtons from './OrderButtons.vue'
import OrderState from './OrderState.vue'
import { formatOrder, formatScope } from './wording'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { useLoad } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { siteOnly } from '../../scope'
import { hasRight } from '../../session'
import { placeOf } from '../../tree'
import { translateServerText } from '../../words/server-text'
import { formatDateTime } from '../../words/time'
import { addressLink } from '../assets/assets'

/** The panel of one order: its changes, and its state at each site and place. */
const { orderKey } = defineProps<{ orderKey: string }>()
const emit = defineEmits<{ changed: []; close: [] }>()
const { t } = useI18n()
const params = { query: parseOrderKey(orderKey) }
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/orders', { ...o, params })), { every: 2000 })
const order = computed(() => data.value?.orders.find((o) => formatOrderKey(o) === orderKey))
const states = Object.keys(stateTones)
const effects = computed(() =>
  order.value?.effects.toSorted((a, b) => states.indexOf(a.state) - states.indexOf(b.state)),
)
const mayLiftBySite = computed(() => order.value?.may_change && order.value.sites.wanted > 1 && hasRight('triage'))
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
      <OrderState :order />
      <p v-if="isActive(order)" class="second">{{ t('orders.ends', { time: formatDateTime(order.until) }) }}</p>
      <p v-if="order.direct" class="note">{{ t('orders.direct') }}</p>
      <OrderButtons :order @changed="refresh" />
      <p class="inline links">
        <RouterLink v-for="address in order.addresses" :key="address" :to="addressLink(address, order.site)">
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
  <ContentSection v-if="order && effects?.length" :title="t('orders.by_site')">
    <div v-for="e in effects" :key="`${e.site} ${e.target}`" class="effect">
      <p class="spread">
        <b>{{ joinParts(placeOf(e.site), e.target !== order.target && e.target) }}</b>
        <b :class="stateTones[e.state]">{{ t(`orders.state.${e.state}`) }}</b>
      </p>
      <EffectPlaces v-if="e.places.length" :places="e.places" />
      <p v-else class="note">{{ translateServerText(e.summary) }}</p>
      <button v-if="mayLiftBySite" class="link" @click="siteToLift = e.site">{{ t('orders.lift.at_site') }}…</button>
    </div>
    <p v-if="order.lifting" class="warn">
      {{ t('orders.end_unconfirmed', { sites: joinParts(...order.lifting.map((site) => placeOf(site))) }) }}
    </p>
    <ChangeOrderDialog
      v-if="siteToLift"
      verb="lift"
      :selectors="[{ target: order.id, site: siteOnly(siteToLift) }]"
      :action="order.action"
      :target="order.target"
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
.effect + .effect {
  padding-top: 8px;
  border-top: 1px solid var(--line);
}
</style>
