<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { siteContains } from './group'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'
import { formatTime } from '../../words/format'
import { translateServerText } from '../../words/server-text'

/**
 * Shows until when a block or a suppression lasts, and whether it is already in force. `act` is the triage decision
 * that ordered it, and `origin` is the site that raised the alert and must enforce it.
 */
const { act, origin } = defineProps<{ act: Schemas['TriageAct']; origin: string }>()
const { t } = useI18n()
/** The order reaches the origin as a new version of this policy, which the deciding site issues. */
const policyId = { kind: act.verb === 'block' ? 'blocklist' : 'suppress', name: `triage-${origin}` }
/** This site sees only the policies that it has issued itself, or that a site above it has issued. */
const canSeePolicy = computed(() => hasRight('policies') && siteContains(act.by.site, tree.root?.site ?? ''))
const { data } = useLoad(
  async (o) =>
    canSeePolicy.value
      ? unwrap(
          client.GET('/api/v1/policies/{kind}/{name}/status', {
            ...o,
            params: { path: policyId, query: { issuer: act.by.site } },
          }),
        )
      : undefined,
  { every: 2000 },
)
/** The origin's nodes that have reported on the newest version. It is empty until that version includes the order. */
const originNodes = computed(() => {
  const status = data.value
  if (!status || Date.parse(status.policy.created) < Date.parse(act.at)) return []
  return status.nodes.filter((n) => n.site === origin && n.version === status.policy.version)
})
/** The report of a node that will not enforce the order, or the status of a site that the order cannot reach. */
const refusal = computed(
  () =>
    originNodes.value.find((n) => n.state === 'refused' || n.state === 'declined') ??
    data.value?.sites.find((s) => s.site === origin && s.limits?.one_way && s.state !== 'applied'),
)
const state = computed(() => {
  if (refusal.value) return 'refused'
  return originNodes.value.some((n) => n.state === 'applied') ? 'applied' : 'pending'
})
</script>

<template>
  <p class="order note" :class="[state, { bad: refusal }]">
    {{ t(`alerts.order.${policyId.kind}`, { until: formatTime(act.order!.until) }) }}
    <template v-if="canSeePolicy">
      · {{ t(`alerts.order.${state}`, { site: nameOf(origin), reason: translateServerText(refusal?.reason) }) }}
    </template>
  </p>
</template>
