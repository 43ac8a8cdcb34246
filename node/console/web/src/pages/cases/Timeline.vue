<script setup lang="ts">
import { ArrowUp, Bell, Check, Phone, User } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { called, lockOf, useDossier, type Line, type View } from './dossier'
import { useOneOf } from '../../address'
import { capital, heading, isStaff, joined, term, terms } from '../../cases'
import Choice from '../../parts/Choice.vue'
import Topic from '../../parts/Topic.vue'
import { nameOf, tree } from '../../tree'
import { dated, minute } from '../../words/time'

/** What has happened, the newest first. Its calls alone are the telephone log. */
const { view } = defineProps<{ view: View }>()
const { t } = useI18n()
const dossier = useDossier()
const isCall = (l: Line) => l.what.en === 'called' || l.said?.['via']?.en === 'phone'
const signOf = (l: Line) => (isCall(l) ? Phone : l.who ? User : ({ 'alerts added': ArrowUp, notified: Bell }[l.what.en] ?? Check))
const sieves = { all: () => true, people: (l: Line) => !!l.who, program: (l: Line) => !l.who, calls: isCall }
const names = ['all', 'people', 'program', 'calls'] as const
const sieve = useOneOf('lines', names)
const options = computed(() => names.map((value) => ({ value, label: `${t(`cases.line.${value}`)} ${view.timeline.filter(sieves[value]).length}` })))
const lines = computed(() => view.timeline.filter(sieves[sieve.value]).reverse())
const most = ref(200)

function sentence({ what, said = {}, to, text }: Line): string {
  if (what.en === 'noted') return text ?? ''
  const deed = said['via'] ? t('cases.line.via', { via: term(said['via']), what: term(what) }) : term(what)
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
  ].map((name) => said[name]?.zh !== what.zh && term(said[name]))
  const more = joined(terms(to), ...answers, text)
  return capital(more && more !== deed ? t('cases.colon', [deed, more]) : deed)
}

/** What was written down later than it happened says so: it may decide whether a report was on time. */
const source = (l: Line) =>
  joined(
    nameOf(l.site),
    heading(l.by),
    l.stated ? t('cases.line.stated', { who: called(l.who), stated: l.stated }) : called(l.who),
    l.said?.['answered'] && t('cases.line.answered', { who: term(l.said['answered']) }),
    l.who && Date.parse(l.entered) - Date.parse(l.at) > 120_000 && t('cases.line.entered', { at: minute(l.entered) }),
    l.corrected && t('cases.line.corrected'),
  )
/** The times that clocks are judged by. A paper is corrected by a new version. */
const timed = ['occurred', 'discovered', 'verified', 'graded', 'regraded', 'reported', 'disposal finished']
const correctable = (l: Line) => isStaff() && !view.closed && l.site === tree.root?.site && timed.includes(l.what.en) && !l.said?.['form']
const correct = (l: Line) => dossier.beginOwn('corrected', ['reason'], { at: l.at, said: { event: l.id } }, sentence(l))
</script>

<template>
  <Topic :title="t('cases.line.title')">
    <template #end><Choice v-model="sieve" :options :label="t('cases.line.title')" /></template>
    <slot />
    <ol class="timeline">
      <li v-for="l in lines.slice(0, most)" :key="l.id">
        <time class="note second" :datetime="l.at" :title="dated(l.at)">{{ minute(l.at) }}</time>
        <span class="sign" :class="{ attack: signOf(l) === ArrowUp }"><component :is="signOf(l)" :size="12" aria-hidden="true" /></span>
        <div>
          <p class="prose">{{ sentence(l) }}</p>
          <p class="note">{{ source(l) }}</p>
          <p v-if="l.objection" class="note warn">{{ t('cases.line.objection', { why: lockOf({ refusal: l.objection }) }) }}</p>
        </div>
        <button v-if="correctable(l)" class="link" @click="correct(l)">{{ t('cases.verb.corrected') }}…</button>
      </li>
    </ol>
    <button v-if="lines.length > most" class="link" @click="most += 200">{{ t('word.more', { n: lines.length - most }) }}</button>
  </Topic>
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
