<script setup lang="ts">
import { ArrowUp, Bell, Check, Phone, User } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, refusalText, useCaseDetails, type CaseLine, type CaseView } from './case-details'
import { useEnumParam } from '../../url-state'
import { capitalize, formatTermHeading, isStaff, joinParts, formatTerm, formatTerms } from '../../cases'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf, tree } from '../../tree'
import { formatDateTime, formatMinute } from '../../words/time'

/** The events of a case, newest first. Filtered to calls, it is the telephone log. */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const isCall = (l: CaseLine) => l.what.en === 'called' || l.said?.['via']?.en === 'phone'
function iconOf(l: CaseLine) {
  if (isCall(l)) return Phone
  if (l.who) return User
  return { 'alerts added': ArrowUp, notified: Bell }[l.what.en] ?? Check
}
const filters = { all: () => true, people: (l: CaseLine) => !!l.who, program: (l: CaseLine) => !l.who, calls: isCall }
const names = ['all', 'people', 'program', 'calls'] as const
const filter = useEnumParam('lines', names)
const options = computed(() =>
  names.map((value) => ({
    value,
    label: `${t(`cases.line.${value}`)} ${view.timeline.filter(filters[value]).length}`,
  })),
)
const lines = computed(() => view.timeline.filter(filters[filter.value]).reverse())
const lateEntryMs = 120_000
const limit = ref(200)

/** Describes an event by its action (`what`), its recipients and the values that were entered with it (`said`). */
function describeEvent({ what, said = {}, to, text }: CaseLine): string {
  if (what.en === 'noted') return text ?? ''
  const action = said['via']
    ? t('cases.line.via', { via: formatTerm(said['via']), what: formatTerm(what) })
    : formatTerm(what)
  const answers = [
    'subject',
    said['colour'] ? 'colour' : 'form',
    'level',
    'class',
    'result',
    'outcome',
    'finding',
    'task',
    'name',
    'vulnerability',
    'until',
    'reason',
  ].map((name) => said[name]?.zh !== what.zh && formatTerm(said[name]))
  const details = joinParts(formatTerms(to), ...answers, text)
  return capitalize(details && details !== action ? t('cases.colon', [action, details]) : action)
}

/** An entry that was recorded after the event is marked, because this may decide whether a report was on time. */
const describeSource = (l: CaseLine) =>
  joinParts(
    nameOf(l.site),
    formatTermHeading(l.by),
    l.stated ? t('cases.line.stated', { who: displayName(l.who), stated: l.stated }) : displayName(l.who),
    l.said?.['answered'] && t('cases.line.answered', { who: formatTerm(l.said['answered']) }),
    l.who &&
      Date.parse(l.entered) - Date.parse(l.at) > lateEntryMs &&
      t('cases.line.entered', { at: formatMinute(l.entered) }),
    l.corrected && t('cases.line.corrected'),
  )
/** The events whose times determine whether clocks were met. A document is corrected by a new version instead. */
const timedEvents = ['occurred', 'discovered', 'verified', 'graded', 'regraded', 'reported', 'disposal finished']
const correctable = (l: CaseLine) =>
  isStaff() && !view.closed && l.site === tree.root?.site && timedEvents.includes(l.what.en) && !l.said?.['form']
const correct = (l: CaseLine) =>
  caseDetails.beginOwn('corrected', ['reason'], { at: l.at, said: { event: l.id } }, describeEvent(l))
</script>

<template>
  <ContentSection :title="t('cases.line.title')">
    <template #end><SegmentedControl v-model="filter" :options :label="t('cases.line.title')" /></template>
    <slot />
    <ol class="timeline">
      <li v-for="l in lines.slice(0, limit)" :key="l.id">
        <time class="note second" :datetime="l.at" :title="formatDateTime(l.at)">{{ formatMinute(l.at) }}</time>
        <span class="sign" :class="{ attack: iconOf(l) === ArrowUp }">
          <component :is="iconOf(l)" :size="12" aria-hidden="true" />
        </span>
        <div>
          <p class="prose">{{ describeEvent(l) }}</p>
          <p class="note">{{ describeSource(l) }}</p>
          <p v-if="l.objection" class="note warn">
            {{ t('cases.line.objection', { why: refusalText({ refusal: l.objection }) }) }}
          </p>
        </div>
        <button v-if="correctable(l)" class="link" @click="correct(l)">{{ t('cases.verb.corrected') }}…</button>
      </li>
    </ol>
    <button v-if="lines.length > limit" class="link" @click="limit += 200">
      {{ t('word.more', { n: lines.length - limit }) }}
    </button>
  </ContentSection>
</template>

<style scoped>
.timeline {
  display: grid;
  grid-template-columns: auto 22px minmax(0, 1fr) auto;
  column-gap: 12px;
}
li {
  position: relative;
  display: grid;
  grid-column: 1 / -1;
  grid-template-columns: subgrid;
  align-items: start;
  padding-block: 7px;
}
li:not(:last-child)::before {
  content: '';
  position: absolute;
  grid-column: 2;
  inset: 29px auto -7px 10px;
  border-left: 2px solid var(--line);
}
time {
  margin-top: 2px;
  text-align: right;
}
.sign {
  display: grid;
  place-items: center;
  height: 22px;
  border-radius: 50%;
  background: var(--sunken);
  color: var(--ink2);
}
.attack {
  background: color-mix(in srgb, var(--high) 14%, var(--surface));
  color: var(--high-text);
}
li:not(:hover, :focus-within) .link {
  opacity: 0;
}
@media (max-width: 700px) {
  .timeline {
    grid-template-columns: auto 22px minmax(0, 1fr);
    column-gap: 8px;
  }
  li .link {
    grid-column: 3;
    justify-self: start;
  }
  li:not(:hover, :focus-within) .link {
    opacity: 1;
  }
}
</style>
