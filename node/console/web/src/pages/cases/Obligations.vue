<script setup lang="ts">
import { computed, onMounted } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { isBlocked, refusalText, useCaseDetails, offerLabel, type CaseView } from './case-details'
import {
  formatObligation,
  joinParts,
  deadlineTimesOf,
  formatClockParties,
  formatTerm,
  isLateByOwnMeasure,
  type Clock,
} from '../../cases'
import Deadline from '../../parts/Deadline.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { formatMinute } from '../../words/time'

/**
 * The obligations of a case, with parties and deadlines: open ones first, then completed ones with their result.
 *
 * The API calls an obligation with its deadline a clock. Its terse fields:
 * - `offer`, `extend`: the actions that fulfil it and that extend it. An offer is an action that the node allows.
 *   An offer may carry a refusal. `isBlocked` reports whether it has one that cannot be resolved in the action's form.
 * - `may`: it is a right, not a duty.
 * - `past`: it was restarted, or the case has ended.
 * - `received`: when it arrived at the receiver's site.
 * - `unproven`: it was sent, but there is no receipt yet.
 * - `receipts`: for a report to monitored organisations or outside parties, one entry for each receiver (`to`).
 * - `provisional`: the due day may still change, because the holidays of its year are not known yet.
 * - `again`: when the next progress report is due.
 * - `within`, `after`: the time limit, and the event from which it counts.
 * - `clause`: the clause of the emergency plan that imposes it.
 *
 * A term is a phrase of that plan in Chinese (`zh`) and English (`en`). `formatTerm` gives it in the user's language.
 */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const clocks = computed(() => view.clocks ?? [])
const beginFulfilling = (c: Clock) => caseDetails.begin(c.offer!, formatClockParties(c))

function verdictOf(c: Clock) {
  // `delayed`: sent in time, but arrived late. `unclear`: too close to the deadline to tell, given the clock error.
  if (c.state === 'delayed' || c.state === 'unclear') return t(`cases.deadline.${c.state}`)
  return c.may && !c.done ? t('cases.deadline.optional') : ''
}
function formatTimeLimit({ after, within }: Clock) {
  if (!after) return formatTerm(within)
  return t('cases.deadline.within', { after: formatTerm(after), within: formatTerm(within) })
}
const remarksOf = (c: Clock) =>
  joinParts(
    c.received && t('cases.deadline.received', { at: formatMinute(c.received) }),
    c.unproven && t('cases.deadline.no_receipt'),
    c.again && t('cases.deadline.next_report', { at: formatMinute(c.again) }),
    isLateByOwnMeasure(c) && (c.done || !c.past) && t('cases.deadline.own_measure'),
    c.provisional && t('cases.deadline.provisional'),
    isBlocked(c.offer) && refusalText(c.offer),
  )

// A link from the home page names an obligation in `?clock=`, and its action starts at once. The parameter is removed
// first, so that navigating back does not start the action again.
const router = useRouter()
const { clock: linkedClockId, ...query } = useRoute().query
onMounted(async () => {
  if (!linkedClockId) return
  await router.replace({ query })
  const linked = clocks.value.find((c) => c.id === linkedClockId && c.offer && !isBlocked(c.offer))
  if (linked) beginFulfilling(linked)
})
</script>

<template>
  <ContentSection
    :title="t('cases.deadline.title')"
    :note="t('cases.deadline.plan_version', { version: view.plan.version })"
  >
    <ul class="clocks">
      <li v-for="(c, i) in clocks" :key="i" :data-clock="c.id">
        <p v-if="c.past && !c.done" class="spread">
          <b v-if="c.state === 'waived'" class="page-title">{{ t('incident_flow.undone.waived') }}</b>
          <b v-else class="page-title bad">{{ t('cases.deadline.missed') }}</b>
          <span v-if="c.due" class="note">{{ t('deadline.due', { at: formatMinute(c.due) }) }}</span>
        </p>
        <Deadline v-else v-bind="deadlineTimesOf(c)" :verdict="verdictOf(c)" />
        <p class="spread">
          <b class="duty">{{ formatObligation(c) }}</b>
          <span class="note clip" :title="c.clause">
            {{ formatTimeLimit(c) }}
          </span>
        </p>
        <p class="spread last">
          <span class="note second">{{ formatClockParties(c) || c.clause }}</span>
          <button v-if="c.extend" class="link" @click="caseDetails.begin(c.extend)">{{ offerLabel(c.extend) }}…</button>
          <button v-if="c.offer && !isBlocked(c.offer)" class="link" @click="beginFulfilling(c)">
            {{ offerLabel(c.offer) }}…
          </button>
        </p>
        <p v-if="remarksOf(c)" class="note">{{ remarksOf(c) }}</p>
        <p v-for="r in c.receipts" :key="r.to.en" class="spread">
          <span class="note">
            {{
              joinParts(
                formatTerm(r.to),
                r.at && t('cases.deadline.acknowledged', { who: r.who, at: formatMinute(r.at) }),
              )
            }}
          </span>
          <button v-if="r.offer" class="link" @click="caseDetails.begin(r.offer, formatTerm(r.to))">
            {{ offerLabel(r.offer) }}…
          </button>
        </p>
      </li>
    </ul>
    <p v-if="!clocks.length" class="note">{{ t('cases.deadline.none') }}</p>
  </ContentSection>
</template>

<style scoped>
.clocks {
  margin: 2px calc(-1 * var(--inset, 20px)) 0;
}
li {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 2px;
  padding: 10px var(--inset, 20px);
  border-top: 1px solid var(--line);
}
.duty {
  flex: none;
}
.last {
  align-items: end;
}
.last .note {
  flex: 1;
}
.link {
  margin-block: -3px;
}
@media (max-width: 700px) {
  .spread {
    flex-wrap: wrap;
    row-gap: 0;
  }
  .last {
    align-items: center;
  }
  .last .note {
    min-width: 40%;
  }
  .link {
    margin-block: -6px;
  }
}
</style>
