<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import OptionalLink from '../../parts/OptionalLink.vue'
import { hasRight } from '../../session'
import { formatMinute } from '../../words/time'

type Hop = Schemas['CaseHop']

/**
 * Draws the path of an attack as hosts joined by arrows. Each hop is one arrow from a source to a target, labelled with
 * its time and its method (`how`). The address that the case is about (`view.address`) is highlighted.
 */
const { hops, view } = defineProps<{ hops: Hop[]; view: CaseView }>()
const { t } = useI18n()
/**
 * The hops, arranged in lines of at most two. A hop continues a line if it starts where that line ends. A hop from a
 * known asset to an unknown address ends its line: it is a reply to the attacker, and the attack does not continue
 * through the attacker.
 */
const lines = computed(() => {
  const all: Hop[][] = []
  for (const hop of hops) {
    const lastLine = all.at(-1)
    const soleHop = lastLine?.length === 1 ? lastLine[0] : undefined
    const continuesLine = soleHop && soleHop.target === hop.source && !goesToUnknownAddress(soleHop)
    if (continuesLine) lastLine!.push(hop)
    else all.push([hop])
  }
  return all
})
const limit = ref(3)
const assetNameAt = (address: string) =>
  (address === view.address && view.asset?.name) || hops.find((h) => h.target === address && h.asset)?.asset
const goesToUnknownAddress = (hop: Hop) => assetNameAt(hop.source) && !assetNameAt(hop.target)
/** Lists the hosts of a line, each with the hop that leads to it. The first host has none. */
const hostsOnLine = (line: Hop[]) => [
  { address: line[0]!.source, hop: undefined },
  ...line.map((hop) => ({ address: hop.target, hop })),
]
</script>

<template>
  <ol class="path" :aria-label="t('cases.attack_path')">
    <li v-for="(line, i) in lines.slice(0, limit)" :key="i">
      <template v-for="({ address, hop }, j) in hostsOnLine(line)" :key="j">
        <OptionalLink
          v-if="hop"
          class="hop note second"
          :to="hop.group && hasRight('alerts') ? `/alerts/${hop.group}` : undefined"
        >
          <span class="arrow">{{ formatMinute(hop.at) }}</span>
          <span class="clip" :title="hop.how">{{ hop.how }}</span>
        </OptionalLink>
        <p>
          <b :class="{ bad: address === view.address }">{{ assetNameAt(address) ?? address }}</b>
          <span v-if="assetNameAt(address)" class="note">{{ address }}</span>
        </p>
      </template>
    </li>
    <li v-if="lines.length > limit">
      <button class="link" @click="limit = Infinity">{{ t('word.show_more', { n: lines.length - limit }) }}</button>
    </li>
  </ol>
</template>

<style scoped>
.path {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 12px;
  padding: 14px 16px;
  border-radius: 6px;
  background: var(--sunken);
}
li {
  display: flex;
  align-items: center;
  gap: 12px;
}
p,
.hop {
  display: grid;
}
.hop {
  flex: 1;
  gap: 3px;
  min-width: 64px;
  text-align: center;
}
.arrow {
  position: relative;
  padding-bottom: 2px;
  border-bottom: 1.5px solid var(--ink3);
}
.arrow::after {
  content: '';
  position: absolute;
  right: -1px;
  bottom: -4.5px;
  border-block: 4px solid transparent;
  border-left: 7px solid var(--ink3);
}
@media (max-width: 700px) {
  .path {
    padding: 12px;
    overflow-wrap: anywhere;
  }
  li {
    flex-direction: column;
    align-items: stretch;
    gap: 4px;
  }
  .hop {
    margin-left: 6px;
    padding: 4px 0 4px 12px;
    border-left: 1.5px solid var(--ink3);
    gap: 0;
    text-align: left;
  }
  .arrow {
    position: static;
    padding: 0;
    border: 0;
  }
  .arrow::after {
    content: ' ↓';
    position: static;
    border: 0;
  }
}
</style>
