<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatList } from '../dispatch/dispatch'
import type { Schemas } from '../../api/client'
import ContentSection from '../../parts/ContentSection.vue'
import { formatTime } from '../../words/format'

/** The changes of a machine, and the attributes that identify it. */
const { machine } = defineProps<{ machine: Schemas['FoundMachine'] }>()
const { t } = useI18n()
const describeChange = ({ what, port = '', from, to }: Schemas['FoundTurn']) =>
  what === 'found' ? t(`found.source.${to}`) : `${port} ${[from, to].filter(Boolean).join(' → ')}`
const fingerprints = () => [
  ...(machine.marks ?? []),
  ...(machine.prints ?? []),
  ...(machine.services ?? []).flatMap((s) => (s.print ? `${s.port} ${s.print}` : [])),
]
</script>

<template>
  <ContentSection
    class="history"
    :title="t('found.history')"
    :note="formatList(machine.sources?.map((s) => t(`found.source.${s}`)))"
  >
    <p v-for="(turn, i) in machine.history?.toReversed()" :key="i" class="line">
      <span class="second">{{ t(`found.turn.${turn.what}`) }}</span>
      <span>{{ describeChange(turn) }}</span>
      <span class="note">{{ formatTime(turn.at) }}</span>
    </p>
  </ContentSection>
  <ContentSection v-if="fingerprints().length" :title="t('found.prints')">
    <p v-for="print in fingerprints()" :key="print" class="note mono">{{ print }}</p>
  </ContentSection>
</template>

<style scoped src="./address.css"></style>
