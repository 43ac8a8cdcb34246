<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatTargets } from './wording'
import type { Schemas } from '../../api/client'
import { nameOf } from '../../tree'
import { formatNames } from '../../words/format'

/** What a lift has left: the sites that have not confirmed it, and the block lists that still block its addresses. */
const { remains = [] } = defineProps<{
  remains?: Schemas['BlockingEffect'][]
  listed?: Schemas['StandingOrder']['still_listed']
}>()
const { t } = useI18n()

function listUnconfirmed() {
  const sitesByTarget = new Map<string, string[]>()
  for (const e of remains) sitesByTarget.set(e.target, [...(sitesByTarget.get(e.target) ?? []), nameOf(e.site)])
  return [...sitesByTarget].map(([target, sites]) =>
    t('orders.lift_unconfirmed', { target, sites: formatNames(sites) }),
  )
}
</script>

<template>
  <p v-for="text in listUnconfirmed()" :key="text" class="note warn remains">{{ text }}</p>
  <p v-for="list in listed" :key="`${list.site} ${list.issuer} ${list.name}`" class="note warn still-listed">
    {{
      t('orders.still_listed', {
        site: nameOf(list.site),
        issuer: nameOf(list.issuer),
        name: list.name,
        target: formatTargets(list.targets),
      })
    }}
  </p>
</template>
