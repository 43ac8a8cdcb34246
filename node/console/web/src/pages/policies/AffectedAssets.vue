<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { nameOf } from '../../tree'
import { formatCount } from '../../words/format'

/**
 * Warns that a block covers the site's own networks or registered assets, and lists them. `covers.entries` holds
 * the blocked addresses that overlap them. Given `act`, the user must confirm that action with a checkbox.
 */
const { covers } = defineProps<{ covers: Schemas['Coverage']; act?: 'block' | 'isolate' }>()
const confirmed = defineModel<boolean>()
const { t } = useI18n()
/** An entry without a line number is a single address. Unlike an order for that, a list spares a site's own addresses. */
const isList = computed(() => covers.entries.every((entry) => entry.line))
const heading = computed(() => {
  if (!isList.value) return t('block_impact.single_address', { address: covers.entries[0]!.entry })
  return t(covers.asset_count ? 'block_impact.assets_summary' : 'block_impact.networks_summary', {
    entries: formatCount(covers.entry_count),
    assets: formatCount(covers.asset_count),
  })
})
const assetsOf = ({ assets = [], asset_count }: Schemas['CoveredEntry']) => [
  ...assets.map((a) => t('block_impact.asset', { ...a, site: nameOf(a.site) })),
  ...(asset_count > assets.length ? [t('block_impact.more_assets', { n: formatCount(asset_count) })] : []),
]
const networksOf = ({ networks = [] }: Schemas['CoveredEntry']) =>
  networks.map((n) => t(`block_impact.network.${n.kind}`, { ...n, site: nameOf(n.site ?? '') }))
</script>

<template>
  <div class="covers">
    <p class="bad" role="alert">
      <b>{{ heading }}</b>
    </p>
    <div class="entries" tabindex="0" role="group" :aria-label="heading">
      <div v-for="e in covers.entries" :key="e.entry">
        <p v-if="e.line">
          <b class="mono bad">{{ e.entry }}</b>
          {{ t('block_impact.line', { n: e.line }) }}
        </p>
        <p v-if="e.asset_count" class="bad">{{ assetsOf(e).join(' · ') }}</p>
        <p v-if="e.networks" class="second">{{ networksOf(e).join(' · ') }}</p>
      </div>
      <p v-if="covers.entry_count > covers.entries.length">
        {{ t('block_impact.more_entries', { n: formatCount(covers.entry_count - covers.entries.length) }) }}
      </p>
    </div>
    <p v-if="isList">{{ t('block_impact.lists_spare') }}</p>
    <label v-if="act" class="inline bad">
      <input v-model="confirmed" type="checkbox" />
      {{ t(`block_impact.confirm.${isList ? 'list' : act}`) }}
    </label>
  </div>
</template>

<style scoped>
.covers,
.entries {
  display: grid;
  gap: 6px;
}
.covers {
  padding: 10px 12px;
  border-radius: 6px;
  background: var(--critical-soft);
  overflow-wrap: anywhere;
}
.entries {
  max-height: 150px;
  overflow: auto;
}
</style>
