<script setup lang="ts">
import { Check, Flame, Forward, ShieldBan, ThumbsDown, UserCheck } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxBulkGroups, verbShortcuts } from './triage-actions'
import { addressToBlock, type Group, type Verb } from './group'
import type { CaseKind } from '../../cases'
import { hasRight } from '../../session'

/** The bar of bulk actions for the selected alert groups. It emits `begin` with an action, or `case` to open a case. */
const { groups } = defineProps<{ groups: Group[] }>()
defineEmits<{ begin: [Verb]; case: [CaseKind]; cancel: [] }>()
const { t } = useI18n()
/** The icon of each action (verb): assign to oneself, mark as a false positive, reassign, block and close. */
const icons = { take: UserCheck, false: ThumbsDown, hand: Forward, block: ShieldBan, close: Check }
const addresses = computed(() => [...new Set(groups.flatMap((g) => addressToBlock(g) ?? []))])
/** Returns a button's text. The block button names the address to block, or the number of addresses. */
function label(verb: Verb) {
  const [address, ...more] = addresses.value
  if (verb !== 'block' || !address) return t(`alerts.action.${verb}`)
  return t('alerts.block.address', { address: more.length ? t('alerts.addresses', { n: more.length + 1 }) : address })
}
</script>

<template>
  <div class="bulk floating">
    <b role="status">
      {{ t(groups.length < maxBulkGroups ? 'alerts.selected' : 'alerts.selected_max', { n: groups.length }) }}
    </b>
    <template v-if="hasRight('triage')">
      <button v-for="(icon, verb) in icons" :key="verb" class="button small" @click="$emit('begin', verb)">
        <component :is="icon" class="icon" aria-hidden="true" />
        {{ label(verb) }}
        <kbd>{{ verbShortcuts[verb].toUpperCase() }}</kbd>
      </button>
    </template>
    <button v-if="hasRight('cases')" class="button small" @click="$emit('case', 'incident')">
      <Flame class="icon" aria-hidden="true" />
      {{ t('cases.from_alerts.incident') }}
      <kbd>I</kbd>
    </button>
    <button class="button small quiet" @click="$emit('cancel')">
      {{ t('word.cancel') }}
      <kbd>Esc</kbd>
    </button>
  </div>
</template>

<style scoped>
.bulk {
  position: absolute;
  inset: auto 16px 20px;
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
  width: fit-content;
  margin: auto;
  padding: 10px 12px 10px 16px;
}
b {
  padding-right: 10px;
  border-right: 1px solid var(--line2);
}
kbd {
  line-height: 16px;
}
</style>
