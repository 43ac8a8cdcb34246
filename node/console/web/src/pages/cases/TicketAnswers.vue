<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, useCaseDetails, type CaseView } from './case-details'
import { formatHost } from './host-outcomes'
import { isReceivedTicket, joinParts, nameOpener } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { formatMinute } from '../../words/time'

/** The answers of a site to a ticket from above. The site itself also reads here what its sender has made of them. */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const recordOutcomes = () => caseDetails.beginOwn('noted', ['hosts', 'text'])
const isReceiver = computed(() => isReceivedTicket(view))
const lines = computed(() =>
  view.timeline.filter(({ what }) => what.en === 'retest asked for' || (isReceiver.value && what.en === 'retested')),
)
const statusKey = computed(() => {
  const last = lines.value.at(-1)
  if (!last) return 'received_ticket.unanswered'
  if (!isReceiver.value) return undefined
  if (view.stage.en === 'fix') return 'received_ticket.returned'
  if (last.what.en !== 'retested') return 'received_ticket.answered'
  return last.said?.['result']?.en === 'passed' ? 'received_ticket.accepted' : 'received_ticket.returned'
})
</script>

<template>
  <ContentSection class="ticket-answers" :title="t('received_ticket.answers')">
    <p v-if="statusKey" class="second">{{ t(statusKey, { site: nameOpener(view) }) }}</p>
    <p v-for="host in view.campaign_hosts" :key="host.key" class="spread host-outcome">
      <bdi translate="no">{{ formatHost(host) }}</bdi>
      <span :class="{ second: !host.outcome }">{{ t(`received_ticket.outcome.${host.outcome ?? 'none'}`) }}</span>
    </p>
    <p v-if="view.campaign_hosts && !view.closed">
      <button class="link" @click="recordOutcomes">{{ t('received_ticket.record_outcomes') }}…</button>
    </p>
    <div v-for="line in lines" :key="line.id">
      <p class="prose" translate="no">{{ line.text }}</p>
      <p class="note">{{ joinParts(nameOf(line.site), displayName(line.who), formatMinute(line.at)) }}</p>
    </div>
  </ContentSection>
</template>
