<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CaseView } from './case-details'
import { listIncidentHosts, loadIsolations, maxIsolationLookups } from './isolations'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { lastToast } from '../../toast'
import { formatOrderKey, isActive } from '../orders/order'
import OrderSummary from '../orders/OrderSummary.vue'

/** The isolations of an incident's hosts, also those from before it was opened. */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
// A toast follows a user's action, which may have changed an isolation.
const { data: orders, error } = useLoad((call) => loadIsolations(view, call), {
  every: 10_000,
  watch: () => [view.number, lastToast.value?.text],
})
const hasMoreHosts = computed(() => listIncidentHosts(view).length > maxIsolationLookups)
</script>

<template>
  <ContentSection
    v-if="orders?.length || error || hasMoreHosts"
    class="isolations"
    :title="t('compromised.isolation.title')"
  >
    <ErrorMessage :text="error" />
    <p v-if="view.closed && orders?.some(isActive)" class="warn">{{ t('orders.release.incident_closed') }}</p>
    <OrderSummary v-for="order in orders" :key="formatOrderKey(order)" :order />
    <RouterLink v-if="hasMoreHosts" :to="{ path: '/incidents/linkage', query: { action: 'isolate' } }">
      {{ t('orders.more_hosts', { n: maxIsolationLookups }) }}
    </RouterLink>
  </ContentSection>
</template>
