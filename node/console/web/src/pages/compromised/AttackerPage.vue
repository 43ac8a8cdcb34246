<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import ActivityFacts from './ActivityFacts.vue'
import OrderDialog from './OrderDialog.vue'
import { useOrders } from './orders'
import PageLayout from './PageLayout.vue'
import LoadStatus from './LoadStatus.vue'
import StorySteps from './StorySteps.vue'
import { client, unwrap } from '../../api/client'
import { formatOrigin } from '../../compromised'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import OfflineNotice from '../../parts/OfflineNotice.vue'
import PageHeader from '../../parts/PageHeader.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { useScope } from '../../url-state'
import { localizedWording } from '../../words/wording'
import { addressLink } from '../assets/assets'
import Verdict from '../intel/Verdict.vue'
import { formatOrderKey, isActive } from '../orders/order'
import OrderSummary from '../orders/OrderSummary.vue'
import ScannerDialog from '../relays/ScannerDialog.vue'

/** The page of one outside address: what it has done in the last seven days. */
const { address } = defineProps<{ address: string }>()
const { t } = useI18n()
const router = useRouter()
/** The sites that the user has selected; empty for all sites. */
const { scope } = useScope()
const params = () => ({ path: { address }, query: { scope: scope.value || undefined } })
const {
  data: story,
  rawError,
  refresh,
} = useLoad((o) => unwrap(client.GET('/api/v1/compromised/attackers/{address}', { ...o, params: params() })), {
  every: 15_000,
  watch: params,
})
const blockQuery = () => ({ target: address, action: 'block' as const, site: scope.value || undefined })
const blockList = useLoad((o) => unwrap(client.GET('/api/v1/orders', { ...o, params: { query: blockQuery() } })), {
  every: 3000,
  watch: blockQuery,
})
const blocks = computed(() => blockList.data.value?.orders ?? [])
watch(() => blocks.value.map((order) => order.sites.in_force).join(), refresh)
watch([() => address, scope], () => (story.value = blockList.data.value = undefined))

const isDeclaringScanner = ref(false)
const orders = useOrders(blockList.reload)
function proposeBlock() {
  const [title] = story.value!.attacker.titles
  orders.propose({ action: 'block', target: address, reason: title ? localizedWording(title) : '' })
}
</script>

<template>
  <PageLayout :side="t('compromised.column.victims')">
    <template #header>
      <PageHeader :title="address" :crumbs="[{ text: t('compromised.tab.attackers'), to: '/compromised/attackers' }]">
        <template v-if="story" #tags>
          <span class="tag" translate="no">{{ formatOrigin(story.attacker) }}</span>
          <span v-if="story.attacker.blocked" class="tag">{{ t('orders.blocked') }}</span>
        </template>
        {{ story && localizedWording(story.summary) }}
        <OfflineNotice />
        <template #end>
          <button
            v-if="story && hasRight('triage')"
            class="button"
            :class="{ main: !blocks.some(isActive) }"
            @click="proposeBlock"
          >
            {{ t('compromised.action.block') }}…
          </button>
          <RouterLink class="button" :to="{ path: '/alerts', query: { q: address, span: '7d' } }">
            {{ t('risk.view_alerts') }}
          </RouterLink>
          <RouterLink class="button" :to="addressLink(address)">{{ t('compromised.attackers.details') }}</RouterLink>
          <button v-if="story && hasRight('issue')" class="button" @click="isDeclaringScanner = true">
            {{ t('scanners.declare_this') }}…
          </button>
        </template>
        <template #below>
          <OrderDialog :orders />
          <ScannerDialog
            v-if="isDeclaringScanner"
            :address
            @done="router.push('/assets/relays')"
            @close="isDeclaringScanner = false"
          />
        </template>
      </PageHeader>
      <LoadStatus :loaded="!!story" :error="rawError" :missing="t('compromised.missing.attacker')" />
    </template>
    <StorySteps v-if="story" :timeline="story" />
    <template v-if="story" #side>
      <SideSection v-if="blocks.length || blockList.error.value" :title="t('orders.blocks')">
        <ErrorMessage :text="blockList.error.value" />
        <OrderSummary v-for="order in blocks" :key="formatOrderKey(order)" :order @changed="blockList.reload" />
      </SideSection>
      <ActivityFacts :activity="story.attacker" :steps="story.steps" />
      <SideSection :title="t('discovery.intel_verdict')">
        <Verdict :value="address">
          <p class="note">{{ t('discovery.not_in_intel') }}</p>
        </Verdict>
      </SideSection>
    </template>
  </PageLayout>
</template>
