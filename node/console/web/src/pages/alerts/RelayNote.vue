<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Group } from './group'

/**
 * Shows which relay, such as a proxy or a load balancer, the traffic of an alert group went through.
 * - `relay`: the relay that the traffic went through.
 * - `behind_relay`: a relay whose traffic does not name the host behind it.
 * - `forwarded_for`: the address for which the request claims to be forwarded. The claim is unverified.
 * - `source_purpose`: the kind of device that the attacker's address is declared as.
 */
const { group: g } = defineProps<{ group: Group }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="g.relay" class="second">{{ t('relays.alert.through', { address: g.relay }) }}</p>
  <p v-if="g.behind_relay" class="second">{{ t('relays.alert.unknown_host', { address: g.behind_relay }) }}</p>
  <p v-if="g.forwarded_for" class="second">
    {{ t('relays.alert.unverified', { address: g.forwarded_for }) }}
    <RouterLink class="link" to="/assets/relays">{{ t('relays.add') }}</RouterLink>
  </p>
  <p v-if="g.source_purpose" class="second">
    {{ t('relays.alert.purpose', { kind: t(`relays.kinds.${g.source_purpose}`) }) }}
  </p>
</template>
