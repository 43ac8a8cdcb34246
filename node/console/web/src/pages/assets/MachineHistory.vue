<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatList } from '../dispatch/dispatch'
import type { Schemas } from '../../api/client'
import ContentSection from '../../parts/ContentSection.vue'
import { formatTime } from '../../words/format'

/** The changes of a machine, and the attributes that identify it. */
const { machine } = defineProps<{ machine: Schemas['FoundMachine'] }>()
const { t } = useI18n()
/**
 * Describes a change, whose kind is in `what`. For the first discovery ('found'), `to` says how the machine was found.
 */
const describeChange = ({ what: kind, port = '', from, to }: Schemas['FoundTurn']) =>
  kind === 'found' ? t(`discovery.source.${to}`) : `${port} ${[from, to].filter(Boolean).join(' → ')}`
const fingerprints = () => [
  ...(machine.marks ?? []), // unique IDs, such as the MAC address
  ...(machine.prints ?? []), // fingerprints as a client, such as JA3
  ...(machine.services ?? []).flatMap((s) => (s.print ? `${s.port} ${s.print}` : [])), // fingerprints of its services
]
</script>

<template>
  <ContentSection
    class="history"
    :title="t('discovery.history')"
    :note="formatList(machine.sources?.map((s) => t(`discovery.source.${s}`)))"
  >
    <p v-for="(change, i) in machine.history?.toReversed()" :key="i" class="line">
      <span class="second">{{ t(`discovery.change.${change.what}`) }}</span>
      <span>{{ describeChange(change) }}</span>
      <span class="note">{{ formatTime(change.at) }}</span>
    </p>
  </ContentSection>
  <ContentSection v-if="fingerprints().length" :title="t('discovery.fingerprints')">
    <p v-for="fingerprint in fingerprints()" :key="fingerprint" class="note mono">{{ fingerprint }}</p>
  </ContentSection>
</template>

<style scoped src="./address.css"></style>
