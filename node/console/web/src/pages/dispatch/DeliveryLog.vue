<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { describeDeliveryFailure, formatList, type Notice } from './dispatch'
import type { Schemas } from '../../api/client'
import StepMark, { type StepState } from '../../parts/StepMark.vue'
import { formatMinute } from '../../words/time'

/**
 * The delivery record of a notice: who was notified, when and by which channel, and who is next.
 *
 * A notice escalates in rounds until a recipient confirms it. A round without a time (`at`) has not begun, and `as` is
 * the role in which its people are called, such as duty officer or deputy. A person with an `account` also gets the
 * notice in the console.
 */
type Round = Schemas['NotifyRound']
const { notice } = defineProps<{ notice: Notice }>()
const { t } = useI18n()
/** A `told` notice needs no confirmation, a `calling` one still waits for it, and `nobody` means no recipient. */
const stepStateByNoticeState: Record<Notice['state'], StepState> = {
  told: 'done',
  confirmed: 'done',
  calling: 'now',
  unanswered: 'missed',
  nobody: 'missed',
}
function stepStateOf(r: Round, i: number): StepState {
  if (!r.at) return 'later'
  const escalated = notice.rounds[i + 1]?.at
  return escalated ? 'missed' : stepStateByNoticeState[notice.state]
}
const hasSeveralPeople = (r: Round) => !!r.people?.[1]
/** Returns the name of a delivery's recipient. A round with one person needs none, because its heading has the name. */
const nameIfSeveral = (r: Round, person?: string) =>
  hasSeveralPeople(r) && person ? r.people?.find((p) => p.person === person)?.name : ''
</script>

<template>
  <ol class="rounds">
    <li v-for="(r, i) in notice.rounds" :key="i">
      <StepMark :state="stepStateOf(r, i)" />
      <div>
        <span :class="{ figure: stepStateOf(r, i) === 'now' }">
          {{ formatList(r.people?.map((p) => p.name)) || t('deliveries.state.nobody') }}
        </span>
        <span v-if="r.as" class="note as">{{ t(`duty.post.${r.as}`) }}</span>
        <p v-if="!r.at" class="note">
          {{ t(notice.state === 'calling' ? 'deliveries.called_if_unacknowledged' : 'deliveries.not_called') }}
        </p>
        <template v-else>
          <p v-for="p in r.people?.filter((p) => p.account)" :key="p.account" class="note">
            {{ hasSeveralPeople(r) ? p.name : '' }}
            {{ p.read ? t('deliveries.read', { at: formatMinute(p.read) }) : t('deliveries.unread') }}
          </p>
          <p v-for="(d, j) in r.deliveries" :key="j" class="note" :class="{ bad: d.error }">
            {{ nameIfSeveral(r, d.person) }}
            {{ t(`deliveries.channel_state.${d.state}`, { channel: d.channel, at: formatMinute(d.at), n: d.tries }) }}
            {{ describeDeliveryFailure(d.error) }}
          </p>
          <p v-if="r.people && !r.deliveries && !r.people.some((p) => p.account)" class="note warn">
            {{ t('deliveries.unreachable') }}
          </p>
        </template>
      </div>
      <span class="note">{{ r.at && formatMinute(r.at) }}</span>
    </li>
  </ol>
  <p v-if="notice.answer">
    {{ t('deliveries.acknowledged_by', { by: notice.answer.by, at: formatMinute(notice.answer.at) }) }}
    {{ notice.answer.note }}
  </p>
</template>

<style scoped>
li {
  position: relative;
  display: grid;
  grid-template-columns: 20px 1fr auto;
  gap: 12px;
  padding-bottom: 12px;
}
li > :first-child {
  justify-self: center;
}
li:not(:last-child)::before {
  content: '';
  position: absolute;
  inset: 20px auto 0 9px;
  border-left: 2px solid var(--line2);
}
.as {
  margin-left: 6px;
}
</style>
