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
import { formatMinute, markProvisional } from '../../words/time'

type Note = Schemas['DutyNote']

/**
 * The duty log of a week. For the current week it also shows the handover from the previous shift and to the next.
 *
 * `overview.now` is the current shift and `overview.next` the next one. A "handover" note passes a task on to later
 * shifts, and `done` is the time at which the task was finished. A "takeover" note records that a person has taken over
 * the shift.
 */
const { overview } = defineProps<{ overview: Schemas['OfficeBoard']; isCurrentWeek: boolean }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
/** Reports whether a time is in the current shift. It is also true without a time, or when no shift is running. */
const isInCurrentShift = (at?: string) => !at || !overview.now || Date.parse(at) >= Date.parse(overview.now.start)
/** The tasks that are still open, or that were finished during the current shift. */
const handoverNotes = computed(() =>
  overview.notes.filter((n) => n.kind === 'handover' && isInCurrentShift(n.done)).reverse(),
)
/** The names of the people who have taken over the current shift. */
const takenBy = computed(() => {
  const takeovers = overview.notes.filter((n) => n.kind === 'takeover' && isInCurrentShift(n.at))
  return formatList([...new Set(takeovers.map((n) => n.by))])
})
/**
 * Two columns: the tasks from earlier shifts, and the tasks that this shift passes on. `kind` is the kind of note that
 * the column's button writes.
 */
const handoverColumns = computed(() => [
  {
    kind: 'takeover' as const,
    subtitle: takenBy.value ? t('duty.acknowledged_by', { by: takenBy.value }) : t('duty.not_acknowledged'),
    list: handoverNotes.value.filter((n) => !isInCurrentShift(n.at)),
  },
  {
    kind: 'handover' as const,
    subtitle:
      overview.next && `${officerOf(overview.next) ?? t('duty.vacant')} ${formatTimeOfDay(overview.next.start)}`,
    list: handoverNotes.value.filter((n) => isInCurrentShift(n.at)),
  },
])

/** The earliest deadline (clock) of each of the three most urgent cases. */
const urgentClocks = computed(() => {
  const firstIndexOfCase = (number: string) => openClocks.value.findIndex((d) => d.case.number === number)
  return openClocks.value.filter((d, i) => firstIndexOfCase(d.case.number) === i).slice(0, 3)
})

/** The open dialog, if any. It writes a new note of some kind, or marks a task as done. */
const noteDialog = ref<{ kind: Note['kind'] } | { kind: 'done'; note: Note }>()
function saveNote({ text }: { text: string }) {
  const dialog = noteDialog.value!
  if (dialog.kind === 'done')
    return unwrap(
      client.POST('/api/v1/duty/notes/{id}/done', { params: { path: { id: dialog.note.id! } }, body: { text } }),
    )
  return unwrap(client.POST('/api/v1/duty/notes', { body: { kind: dialog.kind, text } }))
}
useKeys(
  hasRight('triage')
    ? [{ keys: ['n'], labelKey: 'duty.log_action.log', handler: () => (noteDialog.value = { kind: 'log' }) }]
    : [],
)
</script>

<template>
  <div v-if="isCurrentWeek" class="halves">
    <ContentSection
      v-for="column in handoverColumns"
      :key="column.kind"
      :class="column.kind"
      :title="t(`duty.handover_section.${column.kind}`)"
      :note="column.subtitle"
    >
      <template v-if="hasRight('triage')" #end>
        <button class="note link" @click="noteDialog = { kind: column.kind }">
          {{ t(`duty.log_action.${column.kind}`) }}
        </button>
      </template>
      <div v-for="(n, i) in column.list" :key="n.id" class="line">
        <span class="note">{{ i + 1 }}</span>
        <div>
          <component :is="n.done ? 's' : 'span'">{{ n.text }}</component>
          <p v-if="n.done" class="note">{{ formatMinute(n.done) }} {{ n.done_by }} · {{ n.outcome }}</p>
        </div>
        <button v-if="!n.done && hasRight('triage')" class="note link" @click="noteDialog = { kind: 'done', note: n }">
          {{ t('duty.log_action.done') }}
        </button>
      </div>
      <template v-if="column.kind === 'handover'">
        <RouterLink v-for="d in urgentClocks" :key="d.case.number" :to="casePath(d.case)">
          {{
            joinParts(
              d.case.title,
              formatObligation(d.clock),
              d.clock.due && markProvisional(formatMinute(d.clock.due), d.clock),
            )
          }}
        </RouterLink>
        <RouterLink v-if="unclaimedGroups?.count" to="/alerts?state=open">
          {{ t('duty.unassigned_alerts', { n: unclaimedGroups.count }) }}
        </RouterLink>
        <RouterLink v-for="s in offlineSitesBelow(tree.root)" :key="s.site" :to="`/sites/${s.site}`">
          {{ t('duty.site_offline', { site: nameOf(s.site) }) }}
        </RouterLink>
        <p class="note">{{ t('duty.carry_over_help') }}</p>
      </template>
      <p v-else-if="!column.list.length" class="note">{{ t('duty.no_open_items') }}</p>
    </ContentSection>
  </div>
  <ContentSection class="log" :title="t('duty.log')" :note="t('duty.entry_count', { n: overview.notes.length })">
    <template v-if="hasRight('triage')" #end>
      <button class="button small" @click="noteDialog = { kind: 'log' }">
        <MessageSquarePlus class="icon" aria-hidden="true" />
        {{ t('duty.log_action.log') }}
        <kbd>N</kbd>
      </button>
    </template>
    <p v-for="n in overview.notes" :key="n.id" class="line">
      <span class="second">{{ formatMinute(n.at) }}</span>
      <span>
        <span v-if="n.kind !== 'log'" class="tag">{{ t(`duty.log_kind.${n.kind}`) }}</span>
        {{ n.text }}
        <span class="note">{{ n.outcome }}</span>
      </span>
      <span class="note">{{ n.by === '(operator)' ? t('duty.command_line') : n.by }}</span>
    </p>
  </ContentSection>
  <EditDialog
    v-if="noteDialog"
    :title="t(`duty.log_action.${noteDialog.kind}`)"
    :help="noteDialog.kind === 'done' ? noteDialog.note.text : undefined"
    label-group="duty.field"
    :value="{ text: '' }"
    :fields="[{ name: 'text', type: 'long', required: noteDialog.kind !== 'takeover' }]"
    :save="saveNote"
    @done="emit('done')"
    @close="noteDialog = undefined"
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
