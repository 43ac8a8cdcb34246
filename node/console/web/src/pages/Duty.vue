<script setup lang="ts">
import { ArrowLeftRight, CalendarCog, Phone } from '@lucide/vue'
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { now } from '../clock'
import { useLoad } from '../load'
import EmptyState from '../parts/EmptyState.vue'
import FilePicker from '../parts/FilePicker.vue'
import SplitView from '../parts/SplitView.vue'
import TemplateMenu from '../parts/TemplateMenu.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight, session } from '../session'
import { formatDateTime, formatDuration } from '../words/time'
import EscalationCalls from './dispatch/EscalationCalls.vue'
import DutyLog from './dispatch/DutyLog.vue'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import ActivePeriods from './dispatch/ActivePeriods.vue'
import { formatTimeOfDay, optionsOf, useContacts, type DutyShift } from './dispatch/dispatch'
import RosterForm from './dispatch/RosterForm.vue'
import RosterImport from './dispatch/RosterImport.vue'
import WeekRoster from './dispatch/WeekRoster.vue'

/**
 * The duty roster for now and this week, the handover log, and the escalation calls in progress. ActivePeriods lists
 * the current periods of heightened readiness, exercises and drills.
 *
 * `overview.now` is the current shift, and its field `shift` is the shift's name. A seat is one post of a shift with
 * the person who holds it. A seat's `instead` means that the person is a substitute.
 */
const { t } = useI18n()
/** A date in the shown week, or '' for the current week. The API takes a time, so it gets noon in Beijing. */
const week = useParam('week')
const query = () => ({ week: week.value ? `${week.value}T12:00:00+08:00` : undefined })
const {
  data: overview,
  error,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/duty', { ...o, params: { query: query() } })), {
  every: 10_000,
  watch: query,
})
const { person, unitName, personOptions } = useContacts()
const currentSeats = computed(() => overview.value?.now?.seats.map((s) => ({ ...s, contact: person(s.person) })))
function formatTimeLeft(shift: DutyShift) {
  const minutesLeft = Math.max(0, Math.ceil((Date.parse(shift.end) - now.value) / 60_000))
  return formatDuration(minutesLeft * 60_000)
}

const editingRoster = ref(false)
const importFile = shallowRef<File>()
/** The seat that the user is about to give to another person. It is set while the dialog is open. */
const pendingSwap = ref<{ dutyShift: DutyShift; seat?: Schemas['DutySeat'] }>()
function beginOfficerSwap(dutyShift: DutyShift) {
  pendingSwap.value = { dutyShift, seat: dutyShift.seats.find((s) => s.post === 'officer') }
}
const swapFields = (): Field[] => [
  {
    name: 'post',
    required: true,
    options: optionsOf(
      'duty.post',
      pendingSwap.value!.dutyShift.seats.map((s) => s.post),
    ),
  },
  { name: 'person', options: personOptions.value },
]
const swap = (body: Schemas['DutySwap']) => unwrap(client.POST('/api/v1/duty/swaps', { body }))
</script>

<template>
  <SplitView :side="t('deliveries.calling')" :width="380">
    <header class="spread">
      <h1 class="page-title">{{ t('duty.title') }}</h1>
      <p class="second">
        {{
          overview?.now &&
          t('duty.current_shift', {
            shift: overview.now.shift,
            from: formatTimeOfDay(overview.now.start),
            to: formatTimeOfDay(overview.now.end),
            left: formatTimeLeft(overview.now),
          })
        }}
      </p>
      <template v-if="overview && hasRight('triage')">
        <button v-if="overview.now" class="button small" @click="beginOfficerSwap(overview.now)">
          <ArrowLeftRight class="icon" aria-hidden="true" />
          {{ t('duty.swap') }}…
        </button>
        <button class="button small" @click="editingRoster = true">
          <CalendarCog class="icon" aria-hidden="true" />
          {{ t('duty.roster') }}
        </button>
        <FilePicker @picked="importFile = $event">{{ t('editing.import') }}</FilePicker>
        <TemplateMenu path="/api/v1/duty/roster/template" />
      </template>
    </header>
    <ErrorMessage :text="error" />
    <template v-if="overview">
      <EmptyState v-if="!currentSeats" :title="t('duty.none')" :help="t('duty.none_help')">
        <RouterLink class="figure" to="/assets/contacts">{{ t('contacts.title') }}</RouterLink>
      </EmptyState>
      <ul v-else class="seats">
        <li v-for="s in currentSeats" :key="s.post">
          <p class="note">{{ t(`duty.post.${s.post}`) }}</p>
          <p class="inline">
            <b class="page-title" :class="{ bad: !s.name }">{{ s.name ?? t('duty.vacant') }}</b>
            <span v-if="s.contact?.account === session.me?.name" class="tag">{{ t('duty.you') }}</span>
            <span v-if="s.instead" class="tag">{{ t('duty.substitute') }}</span>
          </p>
          <p class="note second">{{ unitName(s.contact?.unit) }} {{ s.contact?.title }}</p>
          <a v-if="s.contact?.phone" class="spread" :href="`tel:${s.contact.phone}`">
            <span class="note">{{ s.contact.phone }}</span>
            <Phone class="icon" aria-hidden="true" />
          </a>
        </li>
      </ul>
      <WeekRoster
        v-if="overview.roster"
        v-model="week"
        :overview="overview"
        @swap="(dutyShift, seat) => (pendingSwap = { dutyShift, seat })"
      />
      <DutyLog v-if="hasRight('alerts')" :overview="overview" :is-current-week="!week" @done="reload" />
      <RosterForm
        v-if="editingRoster"
        :roster="overview.roster"
        :people="personOptions"
        @done="reload"
        @close="editingRoster = false"
      />
      <RosterImport v-if="importFile" :file="importFile" @done="reload" @close="importFile = undefined" />
    </template>
    <EditDialog
      v-if="pendingSwap"
      :title="`${t('duty.swap')} · ${formatDateTime(pendingSwap.dutyShift.start)} ${pendingSwap.dutyShift.shift}`"
      label-group="duty.field"
      :value="{ start: pendingSwap.dutyShift.start, post: pendingSwap.seat?.post, person: pendingSwap.seat?.person }"
      :fields="swapFields"
      :save="swap"
      @done="reload"
      @close="pendingSwap = undefined"
    />
    <template #side>
      <EscalationCalls />
      <ActivePeriods v-if="hasRight('cases')" />
    </template>
  </SplitView>
</template>

<style scoped>
header {
  padding: 15px 20px;
}
header > p {
  flex: 1;
}
.seats {
  display: grid;
  grid-auto-flow: column;
  grid-auto-columns: 1fr;
  padding-bottom: 14px;
  border-bottom: 1px solid var(--line);
}
.seats li {
  padding: 2px 20px;
}
.seats li + li {
  border-left: 1px solid var(--line);
}
</style>
