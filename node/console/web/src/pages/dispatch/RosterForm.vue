<script setup lang="ts">
import { X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import EditDialog from './EditDialog.vue'
import { dayMs, dayOf, dutyPosts, type Option } from './dispatch'
import MultiSelect from './MultiSelect.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'

type Roster = Schemas['DutyRoster']

/**
 * Edits the duty roster from today on. Each shift has a `turn` for each post: a list of persons who serve one day each,
 * counted from the roster's start date. The form moves that date to today. It rotates each list by as many days, so
 * that saving without an edit keeps everyone's days.
 */
const { roster } = defineProps<{ roster?: Roster; people: Option[] }>()
const { t } = useI18n()
const today = dayOf(serverTime())
const from = roster && roster.from > today ? roster.from : today
const daysSinceStart = (Date.parse(from) - Date.parse(roster?.from ?? from)) / dayMs
const rotateToToday = (persons: string[] = []) => persons.map((_, i) => persons[(i + daysSinceStart) % persons.length]!)
const makeShift = (name: string, start: string, turns: Schemas['DutyTurn'][] = []) => ({
  name,
  start,
  turns: dutyPosts.map((post) => ({ post, persons: rotateToToday(turns.find((turn) => turn.post === post)?.persons) })),
})
const shifts = roster?.shifts.map((s) => makeShift(s.name, s.start, s.turns)) ?? [
  makeShift(t('duty.day_shift'), '08:00'),
  makeShift(t('duty.night_shift'), '20:00'),
]

const save = (r: Roster) =>
  unwrap(
    client.PUT('/api/v1/duty/roster', {
      body: { ...r, shifts: r.shifts.map((s) => ({ ...s, turns: s.turns.filter((turn) => turn.persons.length) })) },
    }),
  )
</script>

<template>
  <EditDialog
    v-slot="{ draft }"
    :title="t('duty.roster')"
    :help="t('duty.roster_help')"
    label-group="duty.field"
    :value="{ ...roster, from, shifts }"
    :fields="[{ name: 'from', type: 'date', required: true }]"
    :save="save"
  >
    <div v-for="(s, i) in draft.shifts" :key="i" class="shift">
      <p class="spread">
        <input
          v-model="s.name"
          :aria-label="t('duty.field.name')"
          :placeholder="t('duty.field.name')"
          maxlength="32"
          required
        />
        <input v-model="s.start" :aria-label="t('duty.field.start')" type="time" required />
        <button
          type="button"
          class="tool"
          :aria-label="t('editing.remove')"
          :disabled="draft.shifts.length < 2"
          @click="draft.shifts.splice(i, 1)"
        >
          <X class="icon" />
        </button>
      </p>
      <template v-for="turn in s.turns" :key="turn.post">
        <span class="second">{{ t(`duty.post.${turn.post}`) }}</span>
        <MultiSelect
          v-model="turn.persons"
          allow-repeats
          :label="`${s.name} ${t(`duty.post.${turn.post}`)}`"
          :options="[...people, { value: '', label: t('duty.vacant') }]"
        />
      </template>
    </div>
    <p v-if="draft.shifts.length < 6">
      <button type="button" class="link" @click="draft.shifts.push(makeShift('', ''))">
        {{ t('duty.add_shift') }}
      </button>
    </p>
  </EditDialog>
</template>

<style scoped>
.shift {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 6px 12px;
  padding-top: 12px;
  border-top: 1px solid var(--line);
}
.shift p {
  grid-column: 1 / -1;
}
</style>
