<script setup lang="ts">
import { ArrowUpNarrowWide, FlagOff } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CasePage from './cases/CasePage.vue'
import ApprovalChains from './cases/ApprovalChains.vue'
import Obligations from './cases/Obligations.vue'
import { formLink, nextStep, provideCaseDetails, offerLabel, type CaseView } from './cases/case-details'
import NoticeFields from './cases/NoticeFields.vue'
import Files from './cases/Files.vue'
import MoreActionsMenu from './cases/MoreActionsMenu.vue'
import AttackPath from './cases/AttackPath.vue'
import NotifiedPeople from './cases/NotifiedPeople.vue'
import PrintMenu from './cases/PrintMenu.vue'
import { receiversAt, receiverStatuses } from './cases/receivers'
import Receivers from './cases/Receivers.vue'
import ApprovalSteps from './cases/ApprovalSteps.vue'
import Tasks from './cases/Tasks.vue'
import Timeline from './cases/Timeline.vue'
import AffectedAssets from './risk/AffectedAssets.vue'
import { useScope } from '../url-state'
import { formatPeriodDates, formatTermHeading, isStaff, joinParts, formatCaseLevel } from '../cases'
import { now } from '../clock'
import LevelFlag from '../parts/LevelFlag.vue'
import PageHeader from '../parts/PageHeader.vue'
import OptionalLink from '../parts/OptionalLink.vue'
import SiteStatusBars from '../parts/SiteStatusBars.vue'
import ContentSection from '../parts/ContentSection.vue'
import { hasRight } from '../session'
import { tree } from '../tree'
import { formatNames } from '../words/format'
import { formatMinute, formatDuration } from '../words/time'

/** A warning or a key period: its content, its confirmations, and the actions that it triggered at the sites below. */
const { number } = defineProps<{ number: string }>()
const { t } = useI18n()
const caseDetails = provideCaseDetails(() => number)
const { site } = useScope()
const receivers = computed(() => receiversAt(site.value, caseDetails.view))
const unconfirmedNames = computed(() => receivers.value.filter((r) => !r.confirmed).map((r) => r.name))
const confirmMsLeft = computed(() => Date.parse(caseDetails.view?.confirm_by ?? '') - now.value)
const latestReport = computed(() => caseDetails.view?.reports?.at(-1))
const draft = computed(() => caseDetails.view?.forms?.[0])
const hasDone = (task: string) => (r: { done?: string[] }) => r.done?.includes(task)

const proposalOffer = computed(() => (caseDetails.view?.active ? caseDetails.offered('warning proposed') : undefined))
const primaryOffer = computed(
  () =>
    caseDetails.offered('confirmed') ??
    nextStep(caseDetails.view!)?.offer ??
    caseDetails.offered(unconfirmedNames.value.length ? 'reminded' : 'warning issued'),
)

/** When the plan requires a proposal first, proposing the colour already in force proposes the end of the warning. */
function endWarning(v: CaseView) {
  const proposal = {
    ...proposalOffer.value!,
    ask: [],
    entry: { what: 'warning proposed', said: { colour: v.colour!.en } },
  }
  const offer = caseDetails.offered('warning cleared')
  caseDetails.begin(offer ?? proposal, undefined, offer ? undefined : t('warnings.propose_end'))
}
const listCrumbOf = (v: CaseView) =>
  v.kind === 'period'
    ? { text: t('warnings.periods'), to: '/warnings/periods' }
    : { text: t('rail.warnings'), to: '/warnings' }
</script>

<template>
  <CasePage v-slot="{ view }">
    <PageHeader :title="view.title" :crumbs="[listCrumbOf(view), { text: view.number }]">
      <template #sign><LevelFlag v-if="view.level" :level="view.level.rank" warning /></template>
      <template #tags>
        <span class="tag">{{ formatPeriodDates(view) || formatCaseLevel(view.level) }}</span>
        <b v-if="view.drill" class="tag">{{ t('cases.drill') }}</b>
      </template>
      {{
        joinParts(
          view.active && view.level && view.sent
            ? t('warnings.since', { at: formatMinute(view.sent) })
            : formatTermHeading(view.stage),
          receivers.length &&
            t('warnings.confirmed', { n: receivers.length - unconfirmedNames.length, all: receivers.length }),
        )
      }}
      <template v-if="unconfirmedNames.length && (!view.closed || view.kind === 'warning')">
        ·
        <b>{{ t('warnings.silent', { names: formatNames(unconfirmedNames, 2) }) }}</b>
        <span v-if="confirmMsLeft" :class="{ bad: confirmMsLeft < 0 }">
          {{
            t(confirmMsLeft < 0 ? 'warnings.over' : 'warnings.left', { time: formatDuration(Math.abs(confirmMsLeft)) })
          }}
        </span>
      </template>
      <template #end>
        <PrintMenu v-if="latestReport" :number :paper="latestReport.id" />
        <template v-if="proposalOffer">
          <button class="button" @click="caseDetails.begin(proposalOffer, undefined, t('warnings.change'))">
            <ArrowUpNarrowWide class="icon" aria-hidden="true" />
            {{ t('warnings.change') }}…
          </button>
          <button class="button" @click="endWarning(view)">
            <FlagOff class="icon" aria-hidden="true" />
            {{ t('warnings.clear') }}…
          </button>
        </template>
        <button
          v-if="!isStaff() && view.kind === 'period' && !view.closed"
          class="button"
          @click="caseDetails.beginOwn('noted', ['text'])"
        >
          {{ t('cases.verb.noted') }}…
        </button>
        <MoreActionsMenu :view>
          <button @click="caseDetails.beginOwn('noted', ['text'])">{{ t('cases.verb.noted') }}…</button>
          <button v-if="draft" @click="caseDetails.beginOwn('public drafted', ['text'], { text: view.public?.text })">
            {{ t('cases.verb.public drafted') }}…
          </button>
        </MoreActionsMenu>
        <button v-if="primaryOffer" class="button main" @click="caseDetails.begin(primaryOffer)">
          {{ offerLabel(primaryOffer) }}…
        </button>
      </template>
    </PageHeader>
    <div class="case-columns">
      <div tabindex="0">
        <ContentSection
          v-if="latestReport || draft"
          :title="t('warnings.content')"
          :note="latestReport ? t('cases.paper.version', { n: latestReport.version }) : t('cases.paper.draft')"
        >
          <template #end>
            <RouterLink v-if="!latestReport && draft" class="link" :to="formLink(view, draft.name.en)">
              {{ t('cases.paper.go_on') }}
            </RouterLink>
          </template>
          <NoticeFields :fields="(latestReport ?? draft)!.fields" />
        </ContentSection>
        <ContentSection v-if="view.text" :title="t(`cases.about.${view.kind}`)">
          <p class="prose">{{ view.text }}</p>
        </ContentSection>
        <ContentSection v-if="view.summary" :title="t('warnings.summary')">
          <p class="prose">{{ view.summary }}</p>
        </ContentSection>
        <ContentSection
          v-if="view.mode === 'exercise' && isStaff() && view.site === tree.root?.site"
          :title="t('warnings.attackers')"
          :note="t('warnings.attackers_help')"
        >
          <template #end>
            <button
              v-if="!view.closed"
              class="link"
              @click="caseDetails.beginOwn('attackers named', ['text'], { text: view.attackers?.join('\n') })"
            >
              {{ t('cases.add') }}
            </button>
          </template>
          <p class="prose">{{ view.attackers?.join(t('word.comma')) }}</p>
          <AttackPath v-if="view.path?.length" :hops="view.path" :view />
        </ContentSection>
        <Files v-if="view.kind === 'period'" :view :title="t('cases.file.proof')" />
        <ContentSection v-if="view.indicators" :title="t('warnings.indicators')">
          <OptionalLink
            :to="hasRight('policies') ? `/policies/indicators/${encodeURIComponent(view.indicators)}` : undefined"
          >
            {{ view.indicators }}
          </OptionalLink>
        </ContentSection>
        <ContentSection
          v-if="view.public"
          :title="t('warnings.public')"
          :note="view.public.approval?.at ? '' : t('warnings.not_public')"
        >
          <p class="prose">{{ view.public.text }}</p>
          <ApprovalSteps v-if="view.public.approval" :steps="[view.public.approval]" :subject="view.public.text" />
        </ContentSection>
      </div>
      <div tabindex="0">
        <AffectedAssets v-if="view.kind === 'warning' && hasRight('alerts')" :warning="number" />
        <Receivers v-if="receivers.length" :receivers />
        <NotifiedPeople v-if="view.people?.length" :people="view.people" />
        <Timeline :view />
      </div>
      <div tabindex="0">
        <ApprovalChains :view />
        <Tasks v-slot="{ task }" :view>
          <p v-if="receivers.length" class="spread">
            <SiteStatusBars :sites="receiverStatuses(receivers, hasDone(task.id))" />
            <span class="note done">
              {{ t('warnings.done', { n: receivers.filter(hasDone(task.id)).length, all: receivers.length }) }}
            </span>
          </p>
        </Tasks>
        <Obligations v-if="view.clocks?.length" :view />
      </div>
    </div>
  </CasePage>
</template>

<style scoped>
.case-columns {
  grid-template-columns: 33fr 40fr 27fr;
}
:deep(.roll) {
  flex-wrap: wrap;
}
.done {
  flex: none;
}
@media (max-width: 700px) {
  .case-columns > :nth-child(2) {
    order: 1;
  }
}
</style>
