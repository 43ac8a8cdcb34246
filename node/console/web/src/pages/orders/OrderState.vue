<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import LiftRemains from './LiftRemains.vue'
import { isBeingLifted, outcomeTones, type Order } from './order'
import { explainEffect, formatState, formatTally } from './wording'
import { nameOf } from '../../tree'
import { formatNames } from '../../words/format'

/** The state of an order, with the count of its sites or, if it has only one, the reason. */
const { order } = defineProps<{ order: Order }>()
const { t } = useI18n()

const maxEarlyEnds = 3

/** With one site, the reason for the state says it already. */
function listEarlyEnds() {
  const effects = order.sites.wanted > 1 ? order.effects : []
  return effects.filter((e) => e.places.some((p) => p.ends_early)).slice(0, maxEarlyEnds)
}

function explainState() {
  if (isBeingLifted(order)) {
    const sites = new Set(order.effects.map((e) => nameOf(e.site)))
    return t('orders.end_unconfirmed', { sites: formatNames([...sites]) })
  }
  if (order.sites.wanted > 1) return formatTally(order.sites)
  const effect = order.effects.find((e) => e.state === order.state)
  return effect && explainEffect(effect)
}
</script>

<template>
  <div class="order-state">
    <b :class="isBeingLifted(order) ? 'warn' : outcomeTones[order.outcome.state]">{{ formatState(order) }}</b>
    <p class="note">{{ explainState() }}</p>
    <p v-for="e in listEarlyEnds()" :key="`${e.site} ${e.target}`" class="note warn">
      {{ t('orders.ends_early', { site: nameOf(e.site), why: explainEffect(e) }) }}
    </p>
    <LiftRemains :remains="order.remains" :listed="order.still_listed" />
  </div>
</template>
