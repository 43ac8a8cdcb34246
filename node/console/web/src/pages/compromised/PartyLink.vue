<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Party, Step } from './story'
import { attackerLink, hostLink } from '../../compromised'
import OptionalLink from '../../parts/OptionalLink.vue'
import { hasRight } from '../../session'
import { nameOf, siteOf } from '../../tree'
import { addressLink } from '../assets/assets'

/**
 * Shows a party (an attacker or a victim) of one step in the timeline of a compromise. It links to the party's verdict
 * as a compromised host, to its page as an attacker, or else to the details of its address.
 *
 * `party.self` marks the subject of the timeline, which gets no link. `party.host` is set if the party has a verdict,
 * and `party.site` if it is one of a site's own hosts.
 */
const { party, step } = defineProps<{ party: Party; step: Step }>()
const { t } = useI18n()
const isThisHost = computed(() => party.self && party.site)
const label = computed(() =>
  [party.other_site && (party.site_name ?? nameOf(party.site!)), party.name || party.address].filter(Boolean).join(' '),
)
const link = computed(() => {
  if (party.self) return undefined
  if (party.host) return hostLink(party.host)
  if (!party.address || !hasRight('alerts')) return undefined
  // A county cannot open the addresses of its siblings.
  if (party.other_site && !siteOf(party.site!)) return undefined
  const isExternalAttacker = party === step.attacker && !party.site
  return isExternalAttacker ? attackerLink(party.address) : addressLink(party.address, party.site)
})
</script>

<template>
  <OptionalLink :to="link" :title="party.name && party.address" translate="no">
    {{ isThisHost ? t('compromised.story.this_host') : label }}
  </OptionalLink>
</template>
