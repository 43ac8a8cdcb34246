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

/** A block or suppression, and whether it is already in force at its target site. The policies of sites below cannot be seen from here. */
const { act, origin } = defineProps<{ act: Schemas['TriageAct']; origin: string }>()
const { t } = useI18n()
const path = { kind: act.verb === 'block' ? 'blocklist' : 'suppress', name: `triage-${origin}` }
const visible = computed(() => hasRight('policies') && siteContains(act.by.site, tree.root?.site ?? ''))
const { data } = useLoad(
  async (o) =>
    visible.value
      ? unwrap(
          client.GET('/api/v1/policies/{kind}/{name}/status', {
            ...o,
            params: { path, query: { issuer: act.by.site } },
          }),
        )
      : undefined,
  { every: 2000 },
)
const nodes = computed(() => {
  const status = data.value
  if (!status || Date.parse(status.policy.created) < Date.parse(act.at)) return []
  return status.nodes.filter((n) => n.site === origin && n.version === status.policy.version)
})
const refusal = computed(() => nodes.value.find((n) => n.state === 'refused'))
const state = computed(() => {
  if (refusal.value) return 'refused'
  return nodes.value.some((n) => n.state === 'applied') ? 'applied' : 'pending'
})
</script>

<template>
  <p class="order note" :class="[state, { bad: refusal }]">
    {{ t(`alerts.order.${path.kind}`, { until: formatTime(act.order!.until) }) }}
    <template v-if="visible">
      · {{ t(`alerts.order.${state}`, { site: nameOf(origin), reason: translateServerText(refusal?.reason) }) }}
    </template>
  </p>
</template>
