<script setup lang="ts">
import { ChevronLeft, ChevronRight } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { dayMs, dayOf, formatTimeOfDay, dutyPosts, type DutyShift } from './dispatch'
import type { Schemas } from '../../api/client'
import { now } from '../../clock'
import ContentSection from '../../parts/ContentSection.vue'
import { hasRight } from '../../session'

/**
 * One week of the duty roster, with a row for each post of each shift. A click on a name in a shift that has not ended
 * starts a swap. In the API, a watch is one shift on one day, and a seat is one post of a watch with the person who
 * holds it. `overview.now` is the current watch, whose cells are set in bold by a global CSS class.
 */
const { overview } = defineProps<{ overview: Schemas['OfficeBoard'] }>()
const emit = defineEmits<{ swap: [DutyShift, Schemas['DutySeat']] }>()
/** The date of the shown week's Monday, or '' for the current week. */
const week = defineModel<string>({ required: true })
const { t, locale } = useI18n()
const dayAfterMonday = (n: number) => dayOf(Date.parse(overview.monday) + n * dayMs)
const days = computed(() => Array.from({ length: 7 }, (_, n) => dayAfterMonday(n)))
const today = computed(() => dayOf(now.value))
const weekday = (date: string) => new Date(date).toLocaleDateString(locale.value, { weekday: 'short', timeZone: 'UTC' })
const isPast = (w?: DutyShift) => !w || Date.parse(w.end) <= now.value
function moveByDays(offset: number) {
  const isCurrentWeek = dayAfterMonday(offset) <= today.value && today.value <= dayAfterMonday(offset + 6)
  week.value = isCurrentWeek ? '' : dayAfterMonday(offset)
}

/** The sections of the table. Watches that start at the same time of day form one shift. */
const shifts = computed(() =>
  [...new Set(overview.watches.map((w) => formatTimeOfDay(w.start)))].sort().map((start) => {
    const watches = overview.watches.filter((w) => formatTimeOfDay(w.start) === start)
    const cell = (post: string, date: string) => {
      const watch = watches.find((w) => dayOf(w.start) === date)
      return { date, watch, seat: watch?.seats.find((s) => s.post === post) }
    }
    const rows = dutyPosts
      .map((post) => ({ post, cells: days.value.map((date) => cell(post, date)) }))
      .filter((r) => r.cells.some((c) => c.seat))
    return { start, name: watches.at(-1)!.shift, end: formatTimeOfDay(watches.at(-1)!.end), rows }
  }),
)
const vacantSeats = computed(() =>
  overview.watches
    .filter((w) => !isPast(w))
    .flatMap((w) => w.seats.filter((s) => !s.name).map((s) => ({ ...w, post: s.post }))),
)
const describeVacancy = (seat: { start: string; shift: string; post: string }) =>
  t('duty.vacancy', { day: weekday(dayOf(seat.start)), shift: seat.shift, post: t(`duty.post.${seat.post}`) })
</script>

<template>
  <ContentSection
    :title="t(week ? 'duty.roster_table' : 'duty.this_week')"
    :note="`${dayAfterMonday(0)} – ${dayAfterMonday(6).slice(5)}`"
  >
    <template #end>
      <b v-if="vacantSeats[0]" class="note bad">
        {{ describeVacancy(vacantSeats[0]) }}
        {{ vacantSeats[1] && t('word.more', { n: vacantSeats.length - 1 }) }}
      </b>
      <button class="tool" :aria-label="t('duty.previous_week')" @click="moveByDays(-7)">
        <ChevronLeft class="icon" />
      </button>
      <button class="tool" :aria-label="t('duty.next_week')" @click="moveByDays(7)">
        <ChevronRight class="icon" />
      </button>
    </template>
    <table class="week">
      <thead>
        <tr>
          <td colspan="2" />
          <th v-for="d in days" :key="d" scope="col" :class="{ today: d === today }">
            {{ d === today ? t('duty.today') : weekday(d) }} {{ d.slice(8) }}
          </th>
        </tr>
      </thead>
      <tbody v-for="s in shifts" :key="s.start">
        <tr v-for="(r, i) in s.rows" :key="r.post">
          <td v-if="!i" class="shift" :rowspan="s.rows.length">
            <b>{{ s.name }}</b>
            <p class="note">{{ s.start }} – {{ s.end }}</p>
          </td>
          <th scope="row">{{ t(`duty.post.${r.post}`) }}</th>
          <td
            v-for="{ date, watch, seat } in r.cells"
            :key="date"
            :class="{
              today: date === today,
              past: isPast(watch),
              gap: seat && !seat.name,
              figure: watch?.start === overview.now?.start,
            }"
          >
            <button v-if="seat" :disabled="isPast(watch) || !hasRight('triage')" @click="emit('swap', watch!, seat)">
              {{ seat.name ?? t('duty.vacant') }}
            </button>
          </td>
        </tr>
      </tbody>
    </table>
  </ContentSection>
</template>

<style scoped>
.week :is(td, th) {
  position: static;
  height: 27px;
  padding: 0 10px;
  border: 0;
}
thead,
tbody {
  border-bottom: 1px solid var(--line);
}
thead th {
  width: 11.4%;
}
.week .shift {
  padding: 4px 0 0 20px;
  vertical-align: top;
}
.today {
  background: var(--soft);
}
.past {
  color: var(--ink3);
}
.gap {
  background: var(--critical-soft);
  color: var(--critical-text);
  font-weight: 600;
}
td button:disabled {
  cursor: default;
}
td button:enabled:hover {
  text-decoration: underline;
}
</style>
