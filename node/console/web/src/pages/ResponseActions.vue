<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { blockingStep } from '../blocking'
import { formatTermHeading, joinParts, formatTerms } from '../cases'
import { now } from '../clock'
import { useSelectedRow } from '../list'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { formatTime, formatLatency } from '../words/format'
import { formatCountdown, formatDuration } from '../words/time'
import GiveOrderDialog from './orders/GiveOrderDialog.vue'
import { formatOrderKey, parseOrderKey } from './orders/order'
import OrderDetails from './orders/OrderDetails.vue'
import OrderList from './orders/OrderList.vue'
import DeviceForm from './response/DeviceForm.vue'
import OrderForm from './response/OrderForm.vue'
import { describeOrderRule } from './response/order-rule'
import OrderPanel from './response/OrderPanel.vue'
import { displayName } from '../words/node'

type Device = Schemas['LinkageDevice']

/**
 * All standing orders, and below them the orders that this site's third-party devices have got, which the API calls
 * "linkage". The side panel shows one order, or else the devices and the emergency plan's rules for automatic orders.
 *
 * Of a device's order, `act` is the action and `trouble` is set if the device does not follow it. `asked`, `decided`
 * and `began` are the times at which it was requested, decided and put into effect.
 */
const { t } = useI18n()
const q = useParam('q')
const limit = 200
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/linkage', { ...o, params: { query: { q: q.value, limit } } })),
  {
    every: 2000,
    watch: () => q.value,
  },
)
const orders = computed(() => data.value?.orders ?? [])
/**
 * A `dry` device only shows the commands that it would get. A `leased` device ends its actions by itself when it loses
 * the connection. `profile` names the built-in description of how to drive that kind of device.
 */
const devices = computed(() => data.value?.devices ?? [])
const editedDevice = ref<Device>()
/** Set while the order form is open. `trial` is the device to test, if the order is a test. */
const ordering = ref<{ trial?: Device }>()

const standingOrders = ref<InstanceType<typeof OrderList>>()
const reloadStanding = () => standingOrders.value?.reload()
const isGiving = ref(false)

/** The key of a standing order, or the ID of a device's order. */
const orderId = useSelectedRow('order', () => [
  ...(standingOrders.value?.listKeys() ?? []),
  ...orders.value.map((o) => o.id!),
])
const isDeviceOrderOpen = computed(() => !!orderId.value && !parseOrderKey(orderId.value))
const columns = computed(() => [
  { label: t('word.time'), width: '14%' },
  t('response_actions.order'),
  { label: t('response_actions.device_by'), width: '20%' },
  { label: t('response_actions.column_state'), width: '20%' },
  { label: t('response_actions.time_left'), width: '14%', number: true },
])
function stateClassOf(order: Schemas['LinkageOrder']) {
  if (order.trouble) return 'bad'
  if (order.state === 'waiting') return 'warn'
  return order.ended ? 'second' : 'figure'
}
</script>

<template>
  <SplitView
    :side="t(orderId ? 'response_actions.order' : 'response_actions.devices')"
    :width="isDeviceOrderOpen ? 560 : 420"
  >
    <Tabs>
      <AddButton v-if="hasRight('triage')" @click="isGiving = true">{{ t('orders.give') }}</AddButton>
    </Tabs>
    <OrderList ref="standingOrders" v-model="orderId" />
    <GiveOrderDialog
      v-if="isGiving"
      :changed="reloadStanding"
      @given="orderId = formatOrderKey($event)"
      @close="isGiving = false"
    />
    <ErrorMessage :text="error" />
    <section v-if="data && (devices.length || orders.length || q)" class="device-orders">
      <div class="bar">
        <h2 class="region">{{ t('response_actions.on_devices') }}</h2>
        <b v-if="data.troubled" class="bad">{{ t('response_actions.troubled', { n: data.troubled }) }}</b>
        <b v-if="data.states.waiting" class="warn">{{ t('response_actions.waiting', { n: data.states.waiting }) }}</b>
        <span class="second">
          {{ t('response_actions.summary', { n: data.states.active ?? 0, devices: devices.length }) }}
        </span>
        <span v-if="orders.length === limit" class="note">{{ t('response_actions.first', { n: limit }) }}</span>
        <input
          v-model.lazy.trim="q"
          class="push"
          type="search"
          :aria-label="t('response_actions.find')"
          :placeholder="t('response_actions.find')"
        />
        <button v-if="hasRight('triage') && devices.length" class="button small" @click="ordering = {}">
          {{ t('response_actions.create') }}…
        </button>
      </div>
      <EmptyState v-if="!orders.length" :title="t(q ? 'response_actions.no_match' : 'response_actions.none')" />
      <DataTable v-else v-model="orderId" v-slot="{ row: o }" class="list" :columns :rows="orders" row-key="id">
        <td class="second">{{ formatTime(o.asked) }}</td>
        <td>
          <button :class="{ figure: !o.ended }">{{ t(`response_actions.action.${o.act}`) }} {{ o.target }}</button>
          <p class="note">{{ o.reason }}</p>
        </td>
        <td>
          {{ o.device }}
          <p class="note">{{ displayName(o.by) || describeOrderRule(o.rule) }}</p>
        </td>
        <td>
          <span :class="stateClassOf(o)">
            {{ t(`response_actions.state.${o.state}`) }}
          </span>
          <p v-if="o.trouble" class="note">{{ t('response_actions.not_applied') }}</p>
          <p v-else-if="o.began" class="note">
            {{ t('response_actions.confirmed_in', { time: formatLatency(o.decided!, o.began) }) }}
          </p>
        </td>
        <td class="number">
          {{ o.state === 'active' ? formatCountdown(Math.max(0, Date.parse(o.until) - now)) : '—' }}
        </td>
      </DataTable>
    </section>
    <DeviceForm v-if="editedDevice" :device="editedDevice" @done="reload" @close="editedDevice = undefined" />
    <OrderForm
      v-if="ordering"
      :devices
      :trial="ordering.trial"
      @submitted="orderId = $event"
      @done="reload"
      @close="ordering = undefined"
    />

    <template #side>
      <OrderPanel v-if="isDeviceOrderOpen" :id="orderId" :key="orderId" @done="reload" @close="orderId = ''" />
      <OrderDetails
        v-else-if="orderId"
        :key="`standing ${orderId}`"
        :order-key="orderId"
        @changed="reloadStanding"
        @close="orderId = ''"
      />
      <template v-else-if="data">
        <ContentSection :title="t('response_actions.devices')">
          <template #end>
            <RouterLink v-if="hasRight('system')" :to="blockingStep">{{ t('blocking.link') }}</RouterLink>
            <button v-if="hasRight('issue')" class="link" @click="editedDevice = { profile: 'nftables' }">
              {{ t('response_actions.add') }}
            </button>
          </template>
          <p v-if="!devices.length" class="note">{{ t('response_actions.no_devices') }}</p>
          <div v-for="d in devices" :key="d.id" class="device">
            <p class="spread">
              <span class="inline">
                <b>{{ d.id }}</b>
                <span v-for="act in d.acts" :key="act" class="tag">{{ t(`response_actions.action.${act}`) }}</span>
                <span v-if="d.dry" class="warn">{{ t('response_actions.dry_run_only') }}</span>
              </span>
              <span v-if="hasRight('issue')" class="inline">
                <button class="button small quiet" @click="ordering = { trial: d }">
                  {{ t('response_actions.dry_run') }}
                </button>
                <button class="button small quiet" @click="editedDevice = d">{{ t('response_actions.edit') }}</button>
              </span>
            </p>
            <p class="note">
              {{
                joinParts(
                  d.profile,
                  d.address,
                  t(d.leased ? 'response_actions.lifts_when_offline' : 'response_actions.keeps_when_offline'),
                )
              }}
            </p>
          </div>
        </ContentSection>
        <ContentSection :title="t('response_actions.rules')">
          <template #end>
            <RouterLink to="/incidents/plans">{{ t('response_actions.view_plan') }}</RouterLink>
          </template>
          <p v-if="!data.rules.length" class="note">{{ t('response_actions.no_rules') }}</p>
          <div v-for="r in data.rules" :key="r.id" class="rule">
            <p>
              {{ formatTermHeading(r.when) }} → {{ t(`response_actions.action.${r.act}`) }}
              {{ formatDuration(r.for_ns / 1e6) }}
            </p>
            <p class="note">
              {{
                joinParts(
                  r.id,
                  ...(r.devices ?? []),
                  r.approve
                    ? t('response_actions.approver', { who: formatTerms(r.approve) })
                    : t('response_actions.no_approval'),
                  r.dry && t('response_actions.dry_run_only'),
                  r.clause,
                )
              }}
            </p>
          </div>
        </ContentSection>
      </template>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.device-orders {
  margin-top: 24px;
}
</style>
