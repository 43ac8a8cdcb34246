<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Branch } from './branches'
import { formatLinkKind, type Member } from './campaign'
import MemberNumber from './MemberNumber.vue'
import { joinParts } from '../../cases'
import { formatCertainty, formatHostName, formatHostState, hostLink } from '../../compromised'
import OptionalLink from '../../parts/OptionalLink.vue'
import { nameOf } from '../../tree'
import { formatMinute } from '../../words/time'

/** Draws a host, with the hosts that are linked to it on its right or, if `stacked`, below it. */
const { branch, members } = defineProps<{ branch: Branch; members: Member[]; stacked: boolean }>()
const { t } = useI18n()
const host = computed(() => members[branch.index]!)
const verdict = computed(() => {
  const { certainty, state } = host.value
  if (!certainty || !state) return t('campaign.unlisted')
  return state === 'open' ? formatCertainty(certainty) : formatHostState(state)
})
</script>

<template>
  <div class="branch" :class="[{ stacked }, host.link?.kind ?? 'root']">
    <div class="member">
      <p v-if="host.link" class="edge note" :title="host.link.fact?.value">{{ formatLinkKind(host) }}</p>
      <div class="box" :class="host.state !== 'cleaned' && host.certainty">
        <p>
          <MemberNumber :index="branch.index" />
          <b>{{ nameOf(host.site) }}</b>
        </p>
        <p translate="no">
          <OptionalLink class="plain" :to="host.id ? hostLink(host.id) : undefined">
            {{ formatHostName(host) }}
          </OptionalLink>
        </p>
        <p class="details">{{ joinParts(verdict, formatMinute(host.first)) }}</p>
        <p v-if="!host.link" class="details">{{ t('campaign.link.root') }}</p>
        <p v-if="branch.hidden" class="details">{{ t('campaign.spread.more', { n: branch.hidden }) }}</p>
      </div>
    </div>
    <ul v-if="branch.children.length">
      <li v-for="child in branch.children" :key="child.index"><SpreadBranch :branch="child" :members :stacked /></li>
    </ul>
  </div>
</template>

<style scoped>
.branch,
.member {
  display: flex;
  align-items: flex-start;
}
.box {
  width: 164px;
  margin-top: 8px;
  padding: 6px 10px;
  border: 1px solid var(--line2);
  border-radius: 6px;
}
.compromised {
  border-color: var(--critical);
  background: var(--critical-soft);
}
.highly_suspect {
  border-color: var(--high);
  background: color-mix(in srgb, var(--high) 10%, var(--surface));
}
.details {
  color: var(--ink2);
  font-size: 12px;
}
/* All horizontal lines run 44 px below the top of their row. */
.edge {
  position: relative;
  display: grid;
  flex: none;
  place-content: end center;
  width: 104px;
  height: 44px;
  border-bottom: 1px dashed var(--ink3);
  text-align: center;
}
:is(.victim, .attacker) > .member > .edge {
  border-bottom: 2px solid var(--critical);
}
:is(.victim, .attacker) > .member > .edge::after {
  content: '';
  position: absolute;
  right: 0;
  bottom: -6px;
  border-block: 5px solid transparent;
  border-left: 9px solid var(--critical);
}
.attacker > .member > .edge::after {
  right: auto;
  left: 0;
  transform: scaleX(-1);
}
ul {
  padding-left: 16px;
  background: linear-gradient(var(--ink3) 0 0) 0 43px / 16px 1px no-repeat;
}
li {
  position: relative;
}
li::before {
  content: '';
  position: absolute;
  inset: 0 auto 0 0;
  border-left: 1px solid var(--ink3);
}
li:last-child::before {
  bottom: calc(100% - 44px);
}
:not(.stacked) > ul > li:first-child::before {
  top: 43px;
}
.stacked {
  display: block;
}
.stacked > ul {
  padding-left: 96px;
  background: none;
}
.stacked.root > ul {
  padding-left: 12px;
}
.stacked .edge {
  width: 84px;
}
</style>
