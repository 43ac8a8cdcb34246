<script setup lang="ts">
import { ArrowUpNarrowWide, FlagOff } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CasePage from './cases/CasePage.vue'
import Chains from './cases/Chains.vue'
import Clocks from './cases/Clocks.vue'
import { formAddress, nextStep, provideDossier, verbOf, type View } from './cases/dossier'
import Fields from './cases/Fields.vue'
import Files from './cases/Files.vue'
import More from './cases/More.vue'
import Path from './cases/Path.vue'
import People from './cases/People.vue'
import Print from './cases/Print.vue'
import { receiversAt, rollCall } from './cases/receivers'
import Receivers from './cases/Receivers.vue'
import Steps from './cases/Steps.vue'
import Tasks from './cases/Tasks.vue'
import Timeline from './cases/Timeline.vue'
import Concerned from './risk/Concerned.vue'
import { useScope } from '../address'
import { daysOf, heading, isStaff, joined, levelOf } from '../cases'
import { now } from '../clock'
import Flag from '../parts/Flag.vue'
import Heading from '../parts/Heading.vue'
import Lead from '../parts/Lead.vue'
import RollCall from '../parts/RollCall.vue'
import Topic from '../parts/Topic.vue'
import { may } from '../session'
import { tree } from '../tree'
import { some } from '../words/say'
import { minute, span } from '../words/time'

/** A warning, or a key period: what it says, who has confirmed it, and what it has set going below. */
const { number } = defineProps<{ number: string }>()
const { t } = useI18n()
const dossier = provideDossier(() => number)
const { site } = useScope()
const receivers = computed(() => receiversAt(site.value, dossier.view))
const silent = computed(() => receivers.value.filter((r) => !r.confirmed).map((r) => r.name))
const left = computed(() => Date.parse(dossier.view?.confirm_by ?? '') - now.value)
const issued = computed(() => dossier.view?.reports?.at(-1))
const draft = computed(() => dossier.view?.forms?.[0])
const hasDone = (task: string) => (r: { done?: string[] }) => r.done?.includes(task)

const propose = computed(() => (dossier.view?.active ? dossier.offered('warning proposed') : undefined))
const next = computed(
  () => dossier.offered('confirmed') ?? nextStep(dossier.view!)?.offer ?? dossier.offered(silent.value.length ? 'reminded' : 'warning issued'),
)

/** Where the plan wants a proposal first, proposing the colour in force proposes its end. */
function clear(v: View) {
  const proposal = { ...propose.value!, ask: [], entry: { what: 'warning proposed', said: { colour: v.colour!.en } } }
  const offer = dossier.offered('warning cleared')
  dossier.begin(offer ?? proposal, undefined, offer ? undefined : t('warnings.propose_end'))
}
const listOf = (v: View) => (v.kind === 'period' ? { text: t('warnings.periods'), to: '/warnings/periods' } : { text: t('rail.warnings'), to: '/warnings' })
</script>

<template>
  <CasePage v-slot="{ view }">
    <Heading :title="view.title" :crumbs="[listOf(view), { text: view.number }]">
      <template #sign><Flag v-if="view.level" :level="view.level.rank" warning /></template>
      <template #tags>
        <span class="tag">{{ daysOf(view) || levelOf(view.level) }}</span>
        <b v-if="view.drill" class="tag">{{ t('cases.drill') }}</b>
      </template>
      {{
        joined(
          view.active && view.level && view.sent ? t('warnings.since', { at: minute(view.sent) }) : heading(view.stage),
          receivers.length && t('warnings.confirmed', { n: receivers.length - silent.length, all: receivers.length }),
        )
      }}
      <template v-if="silent.length && (!view.closed || view.kind === 'warning')">
        ·
        <b>{{ t('warnings.silent', { names: some(silent, 2) }) }}</b>
        <span v-if="left" :class="{ bad: left < 0 }">{{ t(left < 0 ? 'warnings.over' : 'warnings.left', { time: span(Math.abs(left)) }) }}</span>
      </template>
      <template #end>
        <Print v-if="issued" :number :paper="issued.id" />
        <template v-if="propose">
          <button class="button" @click="dossier.begin(propose, undefined, t('warnings.change'))">
            <ArrowUpNarrowWide class="icon" aria-hidden="true" />
            {{ t('warnings.change') }}…
          </button>
          <button class="button" @click="clear(view)">
            <FlagOff class="icon" aria-hidden="true" />
            {{ t('warnings.clear') }}…
          </button>
        </template>
        <button v-if="!isStaff() && view.kind === 'period' && !view.closed" class="button" @click="dossier.beginOwn('noted', ['text'])">
          {{ t('cases.verb.noted') }}…
        </button>
        <More :view>
          <button @click="dossier.beginOwn('noted', ['text'])">{{ t('cases.verb.noted') }}…</button>
          <button v-if="draft" @click="dossier.beginOwn('public drafted', ['text'], { text: view.public?.text })">{{ t('cases.verb.public drafted') }}…</button>
        </More>
        <button v-if="next" class="button main" @click="dossier.begin(next)">{{ verbOf(next) }}…</button>
      </template>
    </Heading>
    <div class="case-columns">
      <div tabindex="0">
        <Topic v-if="issued || draft" :title="t('warnings.content')" :note="issued ? t('cases.paper.version', { n: issued.version }) : t('cases.paper.draft')">
          <template #end>
            <RouterLink v-if="!issued && draft" class="link" :to="formAddress(view, draft.name.en)">{{ t('cases.paper.go_on') }}</RouterLink>
          </template>
          <Fields :fields="(issued ?? draft)!.fields" />
        </Topic>
        <Topic v-if="view.text" :title="t(`cases.about.${view.kind}`)">
          <p class="prose">{{ view.text }}</p>
        </Topic>
        <Topic v-if="view.summary" :title="t('warnings.summary')">
          <p class="prose">{{ view.summary }}</p>
        </Topic>
        <Topic
          v-if="view.mode === 'exercise' && isStaff() && view.site === tree.root?.site"
          :title="t('warnings.attackers')"
          :note="t('warnings.attackers_help')"
        >
          <template #end>
            <button v-if="!view.closed" class="link" @click="dossier.beginOwn('attackers named', ['text'], { text: view.attackers?.join('\n') })">
              {{ t('cases.add') }}
            </button>
          </template>
          <p class="prose">{{ view.attackers?.join(t('word.comma')) }}</p>
          <Path v-if="view.path?.length" :hops="view.path" :view />
        </Topic>
        <Files v-if="view.kind === 'period'" :view :title="t('cases.file.proof')" />
        <Topic v-if="view.indicators" :title="t('warnings.indicators')">
          <Lead :to="may('policies') ? `/policies/indicators/${encodeURIComponent(view.indicators)}` : undefined">{{ view.indicators }}</Lead>
        </Topic>
        <Topic v-if="view.public" :title="t('warnings.public')" :note="view.public.approval?.at ? '' : t('warnings.not_public')">
          <p class="prose">{{ view.public.text }}</p>
          <Steps v-if="view.public.approval" :steps="[view.public.approval]" :subject="view.public.text" />
        </Topic>
      </div>
      <div tabindex="0">
        <Concerned v-if="view.kind === 'warning' && may('alerts')" :warning="number" />
        <Receivers v-if="receivers.length" :receivers />
        <People v-if="view.people?.length" :people="view.people" />
        <Timeline :view />
      </div>
      <div tabindex="0">
        <Chains :view />
        <Tasks v-slot="{ task }" :view>
          <p v-if="receivers.length" class="spread">
            <RollCall :sites="rollCall(receivers, hasDone(task.id))" />
            <span class="note done">{{ t('warnings.done', { n: receivers.filter(hasDone(task.id)).length, all: receivers.length }) }}</span>
          </p>
        </Tasks>
        <Clocks v-if="view.clocks?.length" :view />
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
