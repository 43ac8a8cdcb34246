<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { useScope } from '../../url-state'
import { formatNames } from '../../words/format'
import { useAddressBlocks } from '../orders/address-blocks'
import AddressBlocks from '../orders/AddressBlocks.vue'

/** The orders and block lists on an indicator's address or network, and the sites that have seen it since the first. */
const { value, seen = [] } = defineProps<{ value: string; seen?: Schemas['IntelSighting'][] }>()
const { t } = useI18n()
const { scope } = useScope()
const { blocks, reload } = useAddressBlocks(
  () => value.replace(/^(?:([\d.]+)|\[(.+)\]):\d+$/, '$1$2'),
  () => scope.value,
)
const sitesWithLaterSighting = computed(() => {
  const { orders = [], lists = [] } = blocks.value ?? {}
  const first = Math.min(...[...orders, ...lists].map(({ at }) => Date.parse(at)))
  return seen.filter((s) => Date.parse(s.last) > first).map((s) => nameOf(s.site!))
})
</script>

<template>
  <ContentSection v-if="blocks" :title="t('intel.block.title')">
    <AddressBlocks :blocks @changed="reload" />
    <ul v-if="blocks.total || blocks.lists" class="facts">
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
