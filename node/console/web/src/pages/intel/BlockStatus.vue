<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import SiteStatusBars from '../../parts/SiteStatusBars.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { hasRight } from '../../session'
import { nameOf, siteOf, isUnreachable, type LinkState } from '../../tree'
import { formatNames } from '../../words/format'

/**
 * Shows at which sites a block list entry is in force, and which sites have seen its indicator since the entry was
 * issued.
 */
const { block, seen = [] } = defineProps<{ block: Schemas['IntelBlock']; seen?: Schemas['IntelSighting'][] }>()
const { t } = useI18n()
const params = { path: { kind: 'blocklist', name: block.list }, query: { issuer: block.issuer } }
const { data } = useLoad(
  async (o) =>
    hasRight('policies') ? unwrap(client.GET('/api/v1/policies/{kind}/{name}/status', { ...o, params })) : undefined,
  {
    every: 5000,
  },
)
/**
 * Maps a site's policy state to a link state, which `SiteStatusBars` draws. "well" means that the block is in force.
 */
function stateOf(s: Schemas['PolicySite']): LinkState {
  if (s.state === 'applied') return 'well'
  return isUnreachable(siteOf(s.site)) ? 'offline' : 'none'
}
/** The state of each site to which the entry applies. `block.site` is set if it applies at that site only. */
const siteStates = computed(
  () =>
    data.value?.sites
      .filter((s) => block.site === undefined || block.site === s.site)
      .map((s) => ({ code: s.site, name: nameOf(s.site), state: stateOf(s) })) ?? [],
)
const sitesWithoutBlock = computed(() => siteStates.value.filter((s) => s.state !== 'well').map((s) => s.name))
const sitesWithLaterSighting = computed(() =>
  seen.filter((s) => Date.parse(s.last) > Date.parse(block.issued)).map((s) => nameOf(s.site!)),
)
</script>

<template>
  <ContentSection :title="t('intel.block.title')" :note="t('intel.block.note', block)">
    <template v-if="data" #end>
      <RouterLink :to="{ path: `/policies/blocklist/${block.list}`, query: params.query }">
        {{ t('intel.block.view_list') }}
      </RouterLink>
    </template>
    <p v-if="siteStates.length" class="inline">
      <SiteStatusBars v-if="siteStates.length <= 30" :sites="siteStates" />
      {{ t('intel.block.applied', { n: siteStates.length - sitesWithoutBlock.length, of: siteStates.length }) }}
    </p>
    <ul class="facts">
      <li v-if="sitesWithoutBlock.length">
        <span class="second">{{ t('intel.block.not_applied') }}</span>
        <span class="bad">{{ formatNames(sitesWithoutBlock) }}</span>
      </li>
      <li>
        <span class="second">{{ t('intel.block.since') }}</span>
        {{
          sitesWithLaterSighting.length
            ? t('intel.block.still_seen', { sites: formatNames(sitesWithLaterSighting) })
            : t('intel.block.no_hits')
        }}
      </li>
    </ul>
  </ContentSection>
</template>

<style scoped src="./facts.css"></style>
