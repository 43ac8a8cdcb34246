<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'
import { translateValue } from '../../words/node'

/** The recipients that a ticket reached or, before it is `sent`, would reach. Only the ticket's own site knows their names. */
const { view, sent } = defineProps<{ view: CaseView; sent?: boolean }>()
const { t } = useI18n()
const reach = computed(() => (sent ? view.reach : view.reach_if_sent))
const missed = computed(() => reach.value?.state === 'nobody' || reach.value?.state === 'failed')
const message = computed(() =>
  t(`tickets.reach.${reach.value ? `${sent ? 'sent' : 'unsent'}.${reach.value.state}` : 'unsent.below'}`, {
    unit: view.unit?.name,
    site: nameOf(view.site),
  }),
)
function describeDeliveries(p: Schemas['CaseRecipient']): string {
  const labelsOf = (how: 'via' | 'waiting' | 'failed') =>
    (p[how] ?? []).map((way) => t(`tickets.reach.${sent ? how : 'via'}`, { way: translateValue('tickets.way', way) }))
  return joinParts(...labelsOf('via'), ...labelsOf('waiting'), ...labelsOf('failed')) || t('tickets.reach.no_way')
}
</script>

<template>
  <div class="reach" :class="{ missed }">
    <p :class="{ bad: missed }">
      <component :is="missed ? 'b' : 'span'">{{ message }}</component>
      {{ missed && sent && !view.closed ? t('tickets.reach.advice') : '' }}
    </p>
    <p v-for="(p, i) in reach?.people" :key="i" class="person">
      <b>{{ p.name }}</b>
      <span class="second">{{ describeDeliveries(p) }}</span>
    </p>
    <template v-if="missed && hasRight('look') && view.site === tree.root?.site">
      <RouterLink v-if="reach?.state === 'failed'" class="link" to="/duty/notices">
        {{ t('tickets.reach.deliveries') }}
      </RouterLink>
      <RouterLink v-else class="link" to="/assets/contacts">{{ t('cases.to_directory') }}</RouterLink>
    </template>
  </div>
</template>

<style scoped>
.reach {
  display: grid;
  justify-items: start;
  gap: 2px;
  overflow-wrap: anywhere;
}
.missed {
  padding: 8px 12px;
  border-radius: 6px;
  background: var(--critical-soft);
}
.person b {
  margin-right: 8px;
}
</style>
