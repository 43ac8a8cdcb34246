<script setup lang="ts">
import { computed, ref, shallowRef, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useScopedLoad } from './scoped-load'
import type { Campaign } from '../campaigns/campaign'
import CampaignRows from '../campaigns/CampaignRows.vue'
import HostRows from '../compromised/HostRows.vue'
import StillIsolatedLink from '../compromised/StillIsolatedLink.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatCount } from '../../words/format'

/** The intrusions across sites, the most urgent compromised and highly suspect hosts, and the counts of the others. */
const { campaigns } = defineProps<{ campaigns?: Campaign[] }>()
const { t } = useI18n()
const { data, error } = useScopedLoad(4000, (scope, o) =>
  unwrap(
    client.GET('/api/v1/compromised/hosts', {
      ...o,
      params: { query: { scope, certainty: ['compromised', 'highly_suspect'], limit: 6 } },
    }),
  ),
)
/** Ransomware leaves no time to wait for more evidence, so a mere suspicion of it is shown too. */
const { data: ransomware } = useScopedLoad(15_000, (scope, o) =>
  unwrap(
    client.GET('/api/v1/compromised/hosts', {
      ...o,
      params: { query: { scope, certainty: ['suspect'], kind: 'ransomware', limit: 1 } },
    }),
  ),
)

// The list is not refreshed while it is hovered or focused, so that a row cannot move just before it is clicked.
const hovered = ref(false)
const focused = ref(false)
const shown = shallowRef<Schemas['CompromiseHostList']>()
const shownCampaigns = shallowRef<Campaign[]>([])
watchEffect(() => {
  const isHeld = (hovered.value || focused.value) && !!data.value && !!shown.value?.hosts.length
  if (isHeld) return
  shown.value = data.value
  shownCampaigns.value = campaigns?.filter((c) => !c.family_only) ?? []
})

const others = computed(() => {
  if (!shown.value) return t('situation.loading')
  const { total, hosts, counts } = shown.value
  const parts = { more: total - hosts.length, suspect: counts.suspect, cleaned: counts.cleaned }
  const texts = Object.entries(parts).map(([key, n]) => n && t(`host_list.${key}`, { n: formatCount(n) }))
  return joinParts(!total && t('host_list.none'), ...texts)
})
</script>

<template>
  <section class="host-list">
    <ErrorMessage :text="error" />
    <div
      @pointerenter="hovered = true"
      @pointerleave="hovered = false"
      @focusin="focused = true"
      @focusout="focused = false"
    >
      <CampaignRows :campaigns="shownCampaigns" />
      <HostRows v-if="shown?.hosts.length" :hosts="shown.hosts" />
    </div>
    <p class="spread others">
      <span class="second">{{ others }}</span>
      <RouterLink v-if="ransomware?.total" class="bad" :to="{ name: 'compromised', query: { kind: 'ransomware' } }">
        {{ t('host_list.ransomware', { n: formatCount(ransomware.total) }) }}
      </RouterLink>
      <StillIsolatedLink :count="shown?.still_isolated" />
      <RouterLink :to="{ name: 'compromised' }">{{ t('host_list.all') }}</RouterLink>
    </p>
  </section>
</template>

<style scoped>
.others {
  flex-wrap: wrap;
  min-height: 48px;
  padding: 0 20px;
}
.others a {
  white-space: nowrap;
}
</style>
