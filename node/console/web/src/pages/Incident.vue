<script setup lang="ts">
import { Archive, ArrowUpNarrowWide, MessageSquarePlus } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CasePage from './cases/CasePage.vue'
import Chains from './cases/Chains.vue'
import Clocks from './cases/Clocks.vue'
import { locked, nextStep, provideDossier, stagesOf, verbOf, type View } from './cases/dossier'
import Files from './cases/Files.vue'
import Members from './cases/Members.vue'
import More from './cases/More.vue'
import Papers from './cases/Papers.vue'
import Path from './cases/Path.vue'
import Seal from './cases/Seal.vue'
import Tasks from './cases/Tasks.vue'
import Timeline from './cases/Timeline.vue'
import Vulnerabilities from './cases/Vulnerabilities.vue'
import { addressOf, heading, isStaff, joined, levelOf, partiesOf, presses, reasons } from '../cases'
import { useKeys } from '../keys'
import Flag from '../parts/Flag.vue'
import Heading from '../parts/Heading.vue'
import Stages from '../parts/Stages.vue'
import Topic from '../parts/Topic.vue'
import { placeOf, tree } from '../tree'
import { word } from '../words/node'
import { dated } from '../words/time'

/** One incident: what is owed at the left, what has happened in the middle, who does what at the right. */
const { number } = defineProps<{ number: string }>()
const { t } = useI18n()
const dossier = provideDossier(() => number)
const own = computed(() => dossier.view?.site === tree.root?.site)
const regrade = computed(() => dossier.offered('regraded'))

/** The one filled button: to verify, then what runs out first, then one's own step of a chain, then the way to the archive. */
const next = computed(() => {
  const verify = dossier.offered('verified', 'graded')
  const clock = dossier.view?.clocks?.find((c) => own.value && !c.done && c.offer && !locked(c.offer) && presses(c))
  const step = nextStep(dossier.view!)
  if (verify) return { offer: verify }
  if (clock?.offer) return { offer: clock.offer, about: partiesOf(clock) }
  if (step?.offer && !step.offer.foreign) {
    const subject = dossier.view?.chains?.find((c) => c.steps.includes(step))?.subject
    return { offer: step.offer, about: joined(heading(subject), heading(step.role)) }
  }
  const rest = own.value && dossier.offered('disposal finished', 'review finished', 'closed', ...(dossier.view?.stage.en === 'archive' ? ['retested'] : []))
  return rest && { offer: rest }
})

const crumbs = (v: View) => [
  { text: t('class.incident'), to: '/incidents' },
  { text: joined(v.number, placeOf(v.site), [v.family, v.class].map(heading).filter(Boolean).join(' / ')) },
]
const facts = (v: View) =>
  Object.entries({
    unit: v.unit?.name,
    asset: joined(v.asset?.name, v.address),
    origin: v.source && word('cases.source', v.source),
    informant: v.informant,
    because: v.level && v.advice?.level && joined(levelOf(v.advice.level), reasons(v.advice.because), v.advice.clause),
  }).filter(([, value]) => value)

const warnUsers = () => dossier.beginOwn('users warned', ['text'])
const note = () => dossier.beginOwn('noted', ['text'])
useKeys([{ keys: ['n'], says: 'cases.verb.noted', when: () => !!dossier.view && !dossier.view.closed, does: note }])
</script>

<template>
  <CasePage v-slot="{ view }">
    <Heading :title="view.title" :crumbs="crumbs(view)">
      <template #sign><Flag :level="view.level?.rank" /></template>
      <template #tags>
        <span class="tag">{{ view.outcome ? heading(view.stage) : levelOf(view.level) }}</span>
        <b v-if="view.drill" class="tag">{{ t('cases.drill') }}</b>
      </template>
      <template #end>
        <span v-if="view.closed" class="inline second">
          <Archive class="icon" aria-hidden="true" />
          {{ t('cases.archived', { at: dated(view.closed) }) }}
        </span>
        <button v-else class="button" @click="note">
          <MessageSquarePlus class="icon" aria-hidden="true" />
          {{ t('cases.verb.noted') }}
          <kbd>N</kbd>
        </button>
        <button v-if="regrade" class="button" @click="dossier.begin(regrade, t('cases.regrade_help'))">
          <ArrowUpNarrowWide class="icon" aria-hidden="true" />
          {{ verbOf(regrade) }}…
        </button>
        <button v-if="!isStaff() && !view.closed" class="button" @click="warnUsers">{{ t('cases.verb.users warned') }}…</button>
        <More :view>
          <button v-if="own && view.unit" @click="warnUsers">{{ t('cases.verb.users warned') }}…</button>
          <button @click="dossier.beginOwn('called', ['text', 'answered'])">{{ t('cases.other_call') }}…</button>
          <button @click="dossier.beginOwn('decided', ['text'])">{{ t('cases.verb.decided') }}…</button>
          <button @click="dossier.beginOwn('hop added', ['text', 'source', 'target'])">{{ t('cases.verb.hop added') }}…</button>
          <template #also-when-closed>
            <button v-if="!own" @click="dossier.beginOwn('faulted', ['finding', 'reason'])">{{ t('cases.verb.faulted') }}…</button>
          </template>
        </More>
        <button v-if="next" class="button main" @click="dossier.begin(next.offer, next.about)">{{ verbOf(next.offer) }}…</button>
      </template>
      <template #below><Stages :stages="stagesOf(view)" /></template>
    </Heading>
    <div class="case-columns">
      <div tabindex="0"><Clocks :view /></div>
      <div tabindex="0">
        <Timeline :view><Path v-if="view.path?.length" :hops="view.path" :view /></Timeline>
      </div>
      <div tabindex="0">
        <Tasks :view />
        <Papers :view />
        <Chains :view />
        <Members :view />
        <Vulnerabilities v-if="isStaff()" :view />
        <Seal v-if="view.seal" :seal="view.seal" />
        <Files :view :title="t('cases.file.evidence')" />
        <Topic :title="t('cases.facts')">
          <p v-if="view.text" class="prose">{{ view.text }}</p>
          <dl>
            <template v-for="[name, value] in facts(view)" :key="name">
              <dt>{{ t(`cases.ask.${name}`) }}</dt>
              <dd>{{ value }}</dd>
            </template>
          </dl>
        </Topic>
        <Topic v-if="view.like?.length" :title="t('cases.like')" :note="t('cases.like_help')">
          <RouterLink v-for="c in view.like" :key="c.number" class="case-item like" :to="addressOf(c)">
            <Flag :level="c.level?.rank" />
            {{ c.title }}
            <span class="note">{{ dated(c.opened).slice(0, 10) }}</span>
          </RouterLink>
        </Topic>
      </div>
    </div>
  </CasePage>
</template>

<style scoped>
.case-columns {
  grid-template-columns: minmax(280px, 24fr) 48fr minmax(320px, 28fr);
}
@media (max-width: 700px) {
  /* The timeline has no end, so it comes last. */
  .case-columns > :nth-child(2) {
    order: 1;
  }
}
</style>
