<script setup lang="ts">
import { MessageSquarePlus } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import EditDialog from './EditDialog.vue'
import { formatTimeOfDay, formatList, officerOf } from './dispatch'
import { client, unwrap, type Schemas } from '../../api/client'
import { casePath, openClocks, formatObligation, joinParts } from '../../cases'
import { useKeys } from '../../keys'
import ContentSection from '../../parts/ContentSection.vue'
import { hasRight } from '../../session'
import { nameOf, offlineSitesBelow, tree } from '../../tree'
import { unclaimedGroups } from '../../polling'
import { formatMinute } from '../../words/time'

/** The duty log of a week. For the `isCurrentWeek` week it also shows the handover from the last shift and to the next. */
type Note = Schemas['DutyNote']
const { overview } = defineProps<{ overview: Schemas['OfficeBoard']; isCurrentWeek: boolean }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
/** Reports whether a time is in the current shift. It is also true without a time, or when no shift is running. */
const isInCurrentShift = (at?: string) => !at || !overview.now || Date.parse(at) >= Date.parse(overview.now.start)
const handoverNotes = computed(() =>
  overview.notes.filter((n) => n.kind === 'handover' && isInCurrentShift(n.done)).reverse(),
)
const takenBy = computed(() =>
  formatList([
    ...new Set(overview.notes.filter((n) => n.kind === 'takeover' && isInCurrentShift(n.at)).map((n) => n.by)),
  ]),
)
const handoverColumns = computed(() => [
  {
    kind: 'takeover' as const,
    note: takenBy.value ? t('duty.taken', { by: takenBy.value }) : t('duty.not_taken'),
    list: handoverNotes.value.filter((n) => !isInCurrentShift(n.at)),
  },
  {
    kind: 'handover' as const,
    note: overview.next && `${officerOf(overview.next) ?? t('duty.gap')} ${formatTimeOfDay(overview.next.start)}`,
    list: handoverNotes.value.filter((n) => isInCurrentShift(n.at)),
  },
])

/** The earliest clock of each of the three most urgent cases. */
const urgentClocks = computed(() =>
  openClocks.value
    .filter((d, i, all) => all.findIndex((other) => other.case.number === d.case.number) === i)
    .slice(0, 3),
)

const writing = ref<{ kind: Note['kind'] } | { kind: 'done'; note: Note }>()
function write({ text }: { text: string }) {
  const w = writing.value!
  if (w.kind === 'done')
    return unwrap(client.POST('/api/v1/duty/notes/{id}/done', { params: { path: { id: w.note.id! } }, body: { text } }))
  return unwrap(client.POST('/api/v1/duty/notes', { body: { kind: w.kind, text } }))
}
useKeys(
  hasRight('triage')
    ? [{ keys: ['n'], labelKey: 'duty.write.log', handler: () => (writing.value = { kind: 'log' }) }]
    : [],
)
</script>

<template>
  <div v-if="isCurrentWeek" class="halves">
    <ContentSection
      v-for="h in handoverColumns"
      :key="h.kind"
      :class="h.kind"
      :title="t(`duty.half.${h.kind}`)"
      :note="h.note"
    >
      <template v-if="hasRight('triage')" #end>
        <button class="note link" @click="writing = { kind: h.kind }">{{ t(`duty.write.${h.kind}`) }}</button>
      </template>
      <div v-for="(n, i) in h.list" :key="n.id" class="line">
        <span class="note">{{ i + 1 }}</span>
        <div>
          <component :is="n.done ? 's' : 'span'">{{ n.text }}</component>
          <p v-if="n.done" class="note">{{ formatMinute(n.done) }} {{ n.done_by }} · {{ n.outcome }}</p>
        </div>
        <button v-if="!n.done && hasRight('triage')" class="note link" @click="writing = { kind: 'done', note: n }">
          {{ t('duty.write.done') }}
        </button>
      </div>
      <template v-if="h.kind === 'handover'">
        <RouterLink v-for="d in urgentClocks" :key="d.case.number" :to="casePath(d.case)">
          {{ joinParts(d.case.title, formatObligation(d.clock), d.clock.due && formatMinute(d.clock.due)) }}
        </RouterLink>
        <RouterLink v-if="unclaimedGroups?.count" to="/alerts?state=open">
          {{ t('duty.waiting', { n: unclaimedGroups.count }) }}
        </RouterLink>
        <RouterLink v-for="s in offlineSitesBelow(tree.root)" :key="s.site" :to="`/sites/${s.site}`">
          {{ t('duty.silent', { site: nameOf(s.site) }) }}
        </RouterLink>
        <p class="note">{{ t('duty.by_itself') }}</p>
      </template>
      <p v-else-if="!h.list.length" class="note">{{ t('duty.nothing') }}</p>
    </ContentSection>
  </div>
  <ContentSection class="log" :title="t('duty.log')" :note="t('duty.lines', { n: overview.notes.length })">
    <template v-if="hasRight('triage')" #end>
      <button class="button small" @click="writing = { kind: 'log' }">
        <MessageSquarePlus class="icon" aria-hidden="true" />
        {{ t('duty.write.log') }}
        <kbd>N</kbd>
      </button>
    </template>
    <p v-for="n in overview.notes" :key="n.id" class="line">
      <span class="second">{{ formatMinute(n.at) }}</span>
      <span>
        <span v-if="n.kind !== 'log'" class="tag">{{ t(`duty.kind.${n.kind}`) }}</span>
        {{ n.text }}
        <span class="note">{{ n.outcome }}</span>
      </span>
      <span class="note">{{ n.by === '(operator)' ? t('duty.operator') : n.by }}</span>
    </p>
  </ContentSection>
  <EditDialog
    v-if="writing"
    :title="t(`duty.write.${writing.kind}`)"
    :help="writing.kind === 'done' ? writing.note.text : undefined"
    label-group="duty.field"
    :value="{ text: '' }"
    :fields="[{ name: 'text', type: 'long', required: writing.kind !== 'takeover' }]"
    :save="write"
    @done="emit('done')"
    @close="writing = undefined"
  />
</template>

<style scoped>
.halves {
  display: grid;
  grid-template-columns: 1fr 1fr;
  border-block: 1px solid var(--line);
}
.halves > .topic {
  align-content: start;
}
.halves > .topic + .topic {
  border-top: 0;
  border-left: 1px solid var(--line);
}
.line {
  display: grid;
  grid-template-columns: auto 1fr auto;
  align-items: baseline;
  gap: 16px;
}
</style>
