<script setup lang="ts">
import { CircleCheck, CircleDashed, CircleX } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { formLink, stagesOf, useCaseDetails, offerLabel, type CaseView } from './case-details'
import CaseStory from './CaseStory.vue'
import NoticeFields from './NoticeFields.vue'
import Files from './Files.vue'
import MoreActionsMenu from './MoreActionsMenu.vue'
import PrintMenu from './PrintMenu.vue'
import TicketAnswers from './TicketAnswers.vue'
import TicketRecipients from './TicketRecipients.vue'
import SealStatus from './SealStatus.vue'
import TicketMessages from './TicketMessages.vue'
import Tasks from './Tasks.vue'
import Timeline from './Timeline.vue'
import {
  formatTermHeading,
  isReceivedTicket,
  isSiteTicket,
  isStaff,
  joinParts,
  nameOpener,
  deadlineTimesOf,
} from '../../cases'
import { isPhone } from '../../frame/phone'
import Deadline from '../../parts/Deadline.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import Stages from '../../parts/Stages.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { tree } from '../../tree'
import { formatMinute } from '../../words/time'

/**
 * Shows one ticket: the findings, the tasks of the unit that has to fix them, the proof and the retests.
 *
 * An offer is an action that the node allows on the ticket. The `en` text of an event, stage or result also serves as
 * its ID. `view.reach` says who was notified of the ticket, and `view.reach_if_sent` who would be.
 * `view.seal` is the digest of a closed ticket's events. `view.outcome` is set only if the ticket was dismissed, for
 * example as a false alarm.
 */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
/**
 * The ticket's deadline. It is `past` if it was restarted or the ticket has ended. `extend` is the offer to move it.
 */
const clock = computed(() => view.clocks?.[0])
/** A past deadline is shown only if its obligation was fulfilled (`done`). */
const showsClock = computed(() => clock.value?.done || !clock.value?.past)
/** The latest version of the notice that was sent to the unit. */
const notice = computed(() => view.reports?.at(-1))
// In a timeline entry, `what` is the event and `said` holds the values that were entered with it.
const retests = computed(() =>
  view.timeline
    .filter((l) => l.what.en === 'retested')
    .map((l) => ({ ...l, passed: l.said?.['result']?.en === 'passed' })),
)
/** The notes with which the sender's program has added hosts. */
const laterFindings = computed(() =>
  view.campaign_hosts ? view.timeline.filter((l) => l.what.en === 'noted' && !l.who) : [],
)
const isFixing = computed(() => view.stage.en === 'fix')
/** Whether the last assessment passed. In an assessment, an analyst verifies the findings. */
const verified = computed(
  () => view.timeline.findLast((l) => l.what.en === 'assessed')?.said?.['result']?.en === 'passed',
)
/** The form of the notice, as long as the notice has not been sent. */
const draft = computed(() => (view.sent ? undefined : view.forms?.[0]))
/** A site that has received a ticket from above does the work, and answers. The retest is its sender's. */
const isReceiver = computed(() => isReceivedTicket(view))
const stages = computed(() => {
  const all = stagesOf(view)
  if (!isReceiver.value) return all
  return view.stages!.flatMap(({ name }, i) =>
    name.en === 'discovery' ? [] : { ...all[i]!, what: t(`received_ticket.stage.${name.en}`) },
  )
})
function beginAnswer() {
  const about = t('received_ticket.answer_help', { site: nameOpener(view) })
  caseDetails.begin(caseDetails.offered('retest asked for')!, about, t('received_ticket.answer'))
}
/** A site's ticket to itself begins with the outcomes of its hosts, as a received one does. */
const needsOwnOutcomes = computed(() => {
  const isOwn = !isReceiver.value && view.site === tree.root?.site
  return isOwn && !!view.sent && !view.closed && !!view.campaign_hosts?.some((host) => !host.answered)
})
/** The action of the main button: the first of the listed events that is on offer. */
const primaryOffer = computed(() => {
  // A user who is not on the site's staff belongs to the unit, and can only ask for a retest.
  if (!isStaff() || isReceiver.value) return isFixing.value && caseDetails.offered('retest asked for')
  const assessment = verified.value ? [] : ['assessed']
  return caseDetails.offered(...assessment, 'notice sent', 'closed', 'retested')
})
/** Opens the dialog that logs a telephone call to the unit. The arguments are the event and the fields to ask for. */
const logCall = () => caseDetails.beginOwn('called', ['text', 'answered'])
const showsTimeline = ref(false)

/** The notice, without the fields that the page already shows. */
const details = computed(() => {
  // The notice lists the Chinese texts (`do.zh`) of all tasks in one field.
  const tasksText = view.tasks?.map((task) => task.do.zh).join('；')
  const shown = [view.text, tasksText]
  return notice.value?.fields.filter((f) => !shown.includes(f.value))
})
</script>

<template>
  <div class="case-columns ticket">
    <div tabindex="0">
      <div class="head">
        <div>
          <p class="inline note">
            <SeverityIcon :severity="view.severity ?? 4" show-label />
            {{
              joinParts(
                view.number,
                isReceiver ? t('received_ticket.from', { site: nameOpener(view) }) : view.unit?.name,
                view.drill && t('cases.drill'),
                view.outcome && formatTermHeading(view.stage),
              )
            }}
          </p>
          <component :is="isPhone ? 'h1' : 'h2'" class="title prose">{{ view.title }}</component>
        </div>
        <Deadline v-if="clock && showsClock" v-bind="deadlineTimesOf(clock)" />
        <Stages :stages />
      </div>
      <ContentSection
        v-if="view.sent ? view.reach : view.reach_if_sent"
        :title="t(view.reach ? 'tickets.notification.title' : 'tickets.notification.recipients')"
      >
        <template #end>
          <button v-if="view.reach && view.reach.state !== 'reached' && !view.closed" class="link" @click="logCall">
            {{ t('tickets.notification.log_call') }}…
          </button>
        </template>
        <TicketRecipients :view :sent="!!view.reach" />
      </ContentSection>
      <ContentSection :title="t('cases.description_label.ticket')" :note="view.asset?.name">
        <p v-if="view.text" class="prose reading">{{ view.text }}</p>
        <p v-for="line in laterFindings" :key="line.id" class="prose reading">{{ line.text }}</p>
        <NoticeFields v-if="details" :fields="details" />
      </ContentSection>
      <CaseStory v-if="isStaff()" :view :title="t('case_story.hosts')" />
      <Tasks :view :title="t('tickets.required_actions')" />
      <Files :view :title="t('cases.file.supporting_documents')" />
      <ContentSection class="foot">
        <div class="inline acts">
          <button v-if="primaryOffer && isReceiver" class="button main" @click="beginAnswer">
            {{ t('received_ticket.answer') }}…
          </button>
          <button
            v-else-if="needsOwnOutcomes"
            class="button main"
            @click="caseDetails.beginOwn('noted', ['hosts', 'text'])"
          >
            {{ t('received_ticket.record_outcomes') }}…
          </button>
          <button v-else-if="primaryOffer" class="button main" @click="caseDetails.begin(primaryOffer)">
            {{ offerLabel(primaryOffer) }}…
          </button>
          <RouterLink v-else-if="draft" class="button main" :to="formLink(view, draft.name.en)">
            {{ t('cases.document.continue') }}
          </RouterLink>
          <button v-if="clock?.extend" class="button" @click="caseDetails.begin(clock.extend)">
            {{ offerLabel(clock.extend) }}…
          </button>
          <PrintMenu v-if="notice" :number="view.number" :paper="notice.id" align-left />
          <MoreActionsMenu v-if="isStaff()" :view="isReceiver ? { ...view, offers: [] } : view" align-left />
          <button class="link" :aria-expanded="showsTimeline" @click="showsTimeline = !showsTimeline">
            {{ t(showsTimeline ? 'word.less' : 'cases.timeline.title') }}
          </button>
        </div>
      </ContentSection>
      <Timeline v-if="showsTimeline" :view />
    </div>
    <div class="beside">
      <TicketAnswers v-if="isSiteTicket(view)" :view />
      <ContentSection v-if="!isReceiver" :title="t('tickets.retest')" :note="t('tickets.retest_help')">
        <ol class="retests">
          <li v-for="(r, i) in retests" :key="r.id" class="case-item">
            <component
              :is="r.passed ? CircleCheck : CircleX"
              class="icon"
              :class="r.passed ? 'second' : 'bad'"
              aria-hidden="true"
            />
            <div>
              {{ t(r.passed ? 'tickets.retest_passed' : 'tickets.retest_failed', { n: i + 1 }) }}
              <p class="note prose">{{ r.text }}</p>
            </div>
            <span class="note">{{ formatMinute(r.at) }}</span>
          </li>
          <li v-if="isFixing || view.stage.en === 'retest'" class="case-item second">
            <CircleDashed class="icon" aria-hidden="true" />
            {{ t(isFixing ? 'tickets.retest_not_requested' : 'tickets.retest_requested', { n: retests.length + 1 }) }}
          </li>
        </ol>
      </ContentSection>
      <SealStatus v-if="view.seal" :seal="view.seal" />
      <TicketMessages :view />
    </div>
  </div>
</template>

<style scoped>
.ticket {
  grid-template-columns: 66fr 34fr;
}
.head {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 240px;
  align-items: start;
  gap: 16px;
  padding: 12px 20px 16px;
  border-bottom: 1px solid var(--line);
}
.stages {
  grid-column: 1 / -1;
}
.foot {
  position: sticky;
  bottom: 0;
  background: var(--surface);
}
.reading {
  font-size: 14px;
  line-height: 22px;
}
.fields {
  padding: 7px 12px;
  border-radius: 6px;
  background: var(--sunken);
}
.ticket .fields :deep(li) {
  padding-block: 1px;
  border: 0;
}
.acts {
  gap: 10px;
}
.acts .link {
  margin-left: auto;
}
.acts :deep(.menu .items) {
  inset-block: auto calc(100% + 6px);
}
.beside {
  display: flex;
  flex-direction: column;
}
@media (max-width: 700px) {
  .head {
    grid-template-columns: minmax(0, 1fr);
    padding-inline: 16px;
  }
  .head .note {
    flex-wrap: wrap;
  }
  .acts {
    flex-wrap: wrap;
  }
  .acts .main {
    flex: auto;
  }
  .acts :deep(.menu .items) {
    inset-block: auto 64px;
  }
}
</style>
