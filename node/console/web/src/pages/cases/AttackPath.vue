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
 * The path of an attack. A hop that starts where the previous one ended continues on the same line, up to two hops a line. An asset's reply to an
 * unknown address ends its line, because the attack did not continue from there through the attacker.
 */
const { hops, view } = defineProps<{ hops: Hop[]; view: CaseView }>()
const { t } = useI18n()
const lines = computed(() => {
  const all: Hop[][] = []
  for (const hop of hops) {
    const last = all.at(-1)
    if (last?.length === 1 && last[0]!.target === hop.source && !goesToUnknownAddress(last[0]!)) last.push(hop)
    else all.push([hop])
  }
  return all
})
const limit = ref(3)
const assetAt = (address: string) =>
  (address === view.address && view.asset?.name) || hops.find((h) => h.target === address && h.asset)?.asset
const goesToUnknownAddress = (hop: Hop) => assetAt(hop.source) && !assetAt(hop.target)
const hostsOnLine = (line: Hop[]) => [
  { address: line[0]!.source, hop: undefined },
  ...line.map((hop) => ({ address: hop.target, hop })),
]
</script>

<template>
  <ol class="path" :aria-label="t('cases.path')">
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
          <b :class="{ bad: address === view.address }">{{ assetAt(address) ?? address }}</b>
          <span v-if="assetAt(address)" class="note">{{ address }}</span>
        </p>
      </template>
    </li>
    <li v-if="lines.length > limit">
      <button class="link" @click="limit = Infinity">{{ t('word.more', { n: lines.length - limit }) }}</button>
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
