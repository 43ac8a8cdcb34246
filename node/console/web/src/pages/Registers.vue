<script setup lang="ts">
import { Plus, Table, X } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { rethrowLocalized } from './cases/case-details'
import { downloadCaseFile, uploadCaseFile } from './cases/case-files'
import { describeOfflineApproval, type OfflineApproval } from './cases/offline-approval'
import OfflineApprovalDialog from './cases/OfflineApprovalDialog.vue'
import { formatList } from './dispatch/dispatch'
import RecordForm from './reports/RecordForm.vue'
import RecordTotals from './reports/RecordTotals.vue'
import { useScope } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useAction, useLoad } from '../load'
import ConfirmDialog from '../parts/ConfirmDialog.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import FilePicker from '../parts/FilePicker.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight, session } from '../session'
import { toast } from '../toast'
import { tree } from '../tree'
import { formatDateTime, markProvisional } from '../words/time'
import { localizedWording } from '../words/wording'
import { displayName } from '../words/node'

/**
 * The registers (lists of records) that the emergency plan requires a site to keep. Their names, columns and cycles all
 * come from the plan.
 *
 * Of a register, `what` is its name, `clause` cites the plan, and `clocks` are its open deadlines. Some registers hold
 * versions of the plan itself. There, a record's `plan` names the version, and `unfiled` means that the plan in force
 * is not the newest one recorded.
 *
 * Of a record, `who` is its author, `by` is the author's role, and `ages` holds the age in days of each date that must
 * be renewed. `missing` lists the fields that are empty or fail a requirement, and `changes` lists the edits of its
 * recent versions. The register's `sums` count the records by the values of a field.
 */
const props = defineProps<{ id?: string }>()
const { t } = useI18n()
const { scope } = useScope()
/** The code of the site that the URL selects, or empty. A final "!" in the scope excludes the sites below it. */
const site = computed(() => scope.value.replace('!', ''))
const isOwnSite = computed(() => !site.value || site.value === tree.root?.site)
const registersRequest = useLoad(
  (o) => unwrap(client.GET('/api/v1/registers', { ...o, params: { query: { site: site.value } } })),
  {
    every: 60_000,
    watch: () => site.value,
  },
)
/** Returns the time of a register's next deadline. The year 9999 sorts registers without one last. */
const nextDueTimeOf = (r: Schemas['CaseRegister']) => Date.parse(r.clocks?.[0]?.due ?? '9999')
const registersByDueTime = computed(() =>
  [...(registersRequest.data.value ?? [])].sort((a, b) => nextDueTimeOf(a) - nextDueTimeOf(b)),
)
const chosenId = computed(() => props.id || registersRequest.data.value?.[0]?.id)
const {
  data: register,
  error,
  refresh: refreshRegister,
} = useLoad(
  async (o) =>
    chosenId.value
      ? unwrap(
          client.GET('/api/v1/registers/{id}', {
            ...o,
            params: { path: { id: chosenId.value }, query: { site: site.value } },
          }),
        )
      : undefined,
  { watch: () => [chosenId.value, site.value] },
)
/** Formats a deadline. One at the end of a day is shown as the date alone. */
function formatDue(clock: Schemas['CaseClock']) {
  if (!clock.due) return ''
  const at = formatDateTime(clock.due).replace(' 23:59', '')
  return markProvisional(t(clock.state === 'overdue' ? 'register.overdue' : 'register.due', { at }), clock)
}

/** The record being edited. `said` holds parameters for the node, such as the ID of the record that it replaces. */
const draft = ref<{ said?: Record<string, string>; fields: Record<string, string>; text: string }>()
/** The numbers of the tickets for the findings of the record being edited. */
const draftTickets = ref('')
const listTickets = (r?: Schemas['CaseRecord']) => r?.tickets?.map((ticket) => ticket.number).join(' ') ?? ''
const { run, busy, error: actionError } = useAction()
/** Opens the form for a new record. A deadline's `offer` holds a prefilled entry that would meet that deadline. */
function add(clock?: Schemas['CaseClock']) {
  const proposed = clock?.offer?.entry
  draft.value = { said: proposed?.said, fields: { ...proposed?.fields }, text: proposed?.text ?? '' }
  draftTickets.value = listTickets(register.value?.records?.find((r) => r.id === proposed?.said?.['replaces']))
}
/** Opens the form for a record that replaces `r`. */
function correct(r: Schemas['CaseRecord']) {
  draft.value = { said: { replaces: r.id }, fields: { ...r.fields }, text: r.text ?? '' }
  draftTickets.value = listTickets(r)
}
const draftHasContent = computed(() =>
  [draft.value?.text, ...Object.values(draft.value?.fields ?? {})].some((v) => v?.trim()),
)
/** Posts the draft. In a request, `what` is the kind of event to record. */
async function save() {
  register.value = await unwrap(
    client.POST('/api/v1/registers/{id}', {
      params: { path: { id: register.value!.id } },
      body: { what: 'register entry', ...draft.value, said: { ...draft.value?.said, tickets: draftTickets.value } },
    }),
  ).catch(rethrowLocalized)
  draft.value = undefined
  toast(t('register.added'))
  await registersRequest.refresh()
}
const { run: runApproval, busy: approving, error: approvalError } = useAction()
/** The record whose approval on paper or by telephone is being entered. */
const approvedOffline = ref<Schemas['CaseRecord']>()
async function approve(r: Schemas['CaseRecord'], offline?: OfflineApproval) {
  const details = offline && { approval: offline.via, given: offline.at ?? '', reference: offline.reference ?? '' }
  const body = { what: 'register entry', said: { replaces: r.id, approves: 'true', ...details }, stated: offline?.by }
  register.value = await unwrap(
    client.POST('/api/v1/registers/{id}', { params: { path: { id: register.value!.id } }, body }),
  ).catch(rethrowLocalized)
}
const { run: runFileAction, error: fileError } = useAction()
const attach = (r: Schemas['CaseRecord'], file: File) =>
  runFileAction(async () => {
    await uploadCaseFile(register.value!.case!, file, r.id).catch(rethrowLocalized)
    await refreshRegister()
  })
const withdraw = (sm3: string) =>
  runFileAction(async () => {
    const params = { path: { number: register.value!.case! } }
    await unwrap(
      client.POST('/api/v1/cases/{number}/events', { params, body: { what: 'file withdrawn', said: { sm3 } } }),
    )
    await refreshRegister()
  })
const exportFormats = computed(() =>
  register.value?.records?.some((r) => r.files?.some((f) => f.here)) ? ['xlsx', 'csv', 'zip'] : ['xlsx', 'csv'],
)
/** A user cannot approve their own record. */
const mayApprove = (r: Schemas['CaseRecord']) =>
  isOwnSite.value && hasRight('alerts') && r.who?.name !== session.me?.name
const showsStateColumn = computed(
  () =>
    !!register.value?.approval || !!register.value?.records?.some((r) => r.missing || r.expired || r.changes || r.plan),
)
const columns = computed(() => [
  t('register.recorded_at'),
  ...(register.value?.fields ?? []),
  t('register.note'),
  showsStateColumn.value && t('register.state'),
  t('register.recorded_by'),
])
</script>

<template>
  <div class="registers">
    <Tabs />
    <ErrorMessage :text="registersRequest.error.value || error || approvalError || fileError" />
    <div class="columns">
      <nav :aria-label="t('register.title')">
        <RouterLink
          v-for="r in registersByDueTime"
          :key="r.id"
          class="plain spread"
          :class="{ chosen: r.id === chosenId }"
          :to="`/reports/registers/${r.id}`"
        >
          <span>
            {{ localizedWording(r.what) }}
            <span class="note">{{ r.count || '' }}</span>
          </span>
          <span class="note" :class="{ bad: r.clocks?.[0]?.state === 'overdue' }">
            {{ r.clocks?.[0] ? formatDue(r.clocks[0]) : r.cycle && localizedWording(r.cycle) }}
          </span>
        </RouterLink>
      </nav>
      <section v-if="register" :aria-label="localizedWording(register.what)">
        <div class="spread top">
          <div>
            <h2 class="title">{{ localizedWording(register.what) }}</h2>
            <p class="second">
              {{ register.cycle ? localizedWording(register.cycle) : t('register.on_change') }} · {{ register.clause }}
            </p>
          </div>
          <p class="inline">
            <a
              v-for="f in exportFormats"
              :key="f"
              class="button"
              :href="`/api/v1/registers/${register.id}/print?format=${f}&site=${site}`"
              download
            >
              <Table class="icon" aria-hidden="true" />
              {{ f.toUpperCase() }}
            </a>
            <button v-if="isOwnSite" class="button main" @click="add()">
              <Plus class="icon" aria-hidden="true" />
              {{ t('register.add') }}…
            </button>
          </p>
        </div>
        <p v-if="register.unfiled" class="owed warn">{{ t('register.plan_not_filed') }}</p>
        <!-- A deadline's `period` is its reporting period, such as 2026-03, and `from` is the party that must act. -->
        <p v-for="(c, i) in register.clocks" :key="i" class="spread owed">
          <span>
            {{ c.period ?? t('register.next_due') }} {{ c.from && localizedWording(c.from) }}
            <b :class="{ bad: c.state === 'overdue' }">{{ formatDue(c) }}</b>
          </span>
          <button v-if="isOwnSite && (c.period || register.clocks!.length > 1)" class="link" @click="add(c)">
            {{ t('register.record_item') }}
          </button>
        </p>
        <template v-if="register.records">
          <RecordTotals v-for="sums in register.sums" :key="register.id + sums.by" :sums />
        </template>
        <DataTable v-if="register.records" v-slot="{ row: r }" :columns :rows="register.records" row-key="id">
          <td>
            {{ formatDateTime(r.at) }}
            <span v-if="r.late" class="bad">{{ t('register.late') }}</span>
          </td>
          <td v-for="f in register.fields" :key="f" class="words">
            <span>{{ r.fields?.[f] }}</span>
            <p v-if="r.ages?.[f] !== undefined" class="note">{{ t('register.age', { n: r.ages[f] }) }}</p>
            <p
              v-for="o in r.observed?.filter((o) => o.field === f)"
              :key="o.field"
              :class="o.contradicts ? 'bad' : 'note'"
            >
              <b v-if="o.contradicts">{{ t('register.contradicts') }}</b>
              {{ localizedWording(o.evidence) }}
            </p>
          </td>
          <td class="words">
            {{ r.text }}
            <p v-for="ticket in r.tickets" :key="ticket.number">
              <RouterLink :to="`/tickets/${ticket.number}`">{{ ticket.number }}</RouterLink>
              <span :class="ticket.open ? 'warn' : 'note'">
                {{ t(ticket.open ? 'register.ticket_open' : 'register.ticket_closed') }}
              </span>
            </p>
            <p v-for="file in r.files" :key="file.sm3" class="inline">
              <template v-if="file.here">
                <button class="link" @click="runFileAction(() => downloadCaseFile(register!.case!, file.sm3))">
                  {{ file.name }}
                </button>
                <button class="tool second" :aria-label="t('cases.action.file withdrawn')" @click="withdraw(file.sm3)">
                  <X :size="14" />
                </button>
              </template>
              <span v-else :title="`SM3 ${file.sm3}`">{{ file.name }}</span>
            </p>
            <p v-if="isOwnSite && register.case">
              <FilePicker @picked="attach(r, $event)">{{ t('register.attach') }}</FilePicker>
            </p>
          </td>
          <td v-if="showsStateColumn" class="words">
            <p v-if="r.expired" class="bad">{{ t('register.expired') }}</p>
            <p v-if="r.missing" class="warn">{{ t('register.missing', { fields: formatList(r.missing) }) }}</p>
            <p v-else-if="r.offline">{{ describeOfflineApproval(r.offline) }}</p>
            <p v-else-if="r.approved">{{ t('register.approved', { who: displayName(r.approver) }) }}</p>
            <p v-else-if="register.approval" class="inline">
              <span class="warn">{{ t('register.awaiting_approval') }}</span>
              <button v-if="mayApprove(r)" class="link" :disabled="approving" @click="runApproval(() => approve(r))">
                {{ t('register.approve') }}
              </button>
              <button v-else-if="register.may_record_approval" class="link" @click="approvedOffline = r">
                {{ t('offline_approval.record') }}…
              </button>
            </p>
            <a
              v-if="r.plan"
              :href="`/api/v1/registers/${register.id}/records/${encodeURIComponent(r.id)}/plan?site=${site}`"
              download
            >
              {{ r.plan }}
            </a>
            <details v-if="r.changes">
              <summary>{{ t('register.version', { n: r.version }) }}</summary>
              <p v-for="(c, i) in r.changes" :key="i" class="note">
                {{ formatDateTime(c.at) }} {{ displayName(c.who) }} · {{ c.field }}: {{ c.old ?? '–' }} →
                {{ c.new ?? '–' }}
              </p>
            </details>
          </td>
          <td>
            <span class="spread">
              {{ r.by && localizedWording(r.by) }} {{ displayName(r.who) }}
              <button v-if="isOwnSite" class="link" @click="correct(r)">{{ t('register.correct') }}</button>
            </span>
          </td>
        </DataTable>
        <EmptyState v-else :title="t('register.none')" :help="register.cycle && t('register.none_help')" />
      </section>
    </div>
    <OfflineApprovalDialog
      v-if="approvedOffline"
      :submit="(offline) => approve(approvedOffline!, offline)"
      @close="approvedOffline = undefined"
    />
    <ConfirmDialog
      v-if="draft && register"
      :title="localizedWording(register.what)"
      :confirm-label="t('register.add')"
      :error="actionError"
      :ready="draftHasContent && !busy"
      @confirmed="run(save)"
      @cancel="draft = undefined"
    >
      <!-- `register.columns` describes the fields that this user may write. -->
      <RecordForm v-model="draft.fields" :columns="register.columns ?? []" />
      <label class="labelled">
        {{ t('register.note') }}
        <textarea v-model="draft.text" rows="2" maxlength="4000" />
      </label>
      <label v-if="hasRight('alerts')" class="labelled">
        {{ t('register.tickets') }}
        <input v-model.trim="draftTickets" name="tickets" maxlength="480" autocomplete="off" />
      </label>
    </ConfirmDialog>
  </div>
</template>

<style scoped>
.registers {
  display: flex;
  flex-direction: column;
  height: 100%;
}
.columns {
  display: grid;
  grid-template: minmax(0, 1fr) / 340px minmax(0, 1fr);
  flex: 1;
  min-height: 0;
}
.columns > * {
  overflow: auto;
}
nav {
  border-right: 1px solid var(--line);
}
nav a,
.owed {
  padding: 8px 20px;
  border-bottom: 1px solid var(--line);
}
.chosen {
  background: var(--soft);
  box-shadow: inset 2px 0 var(--accent);
}
.top {
  padding: 14px 20px;
  border-bottom: 1px solid var(--line);
}
.words {
  min-width: 6em;
  padding-block: 8px;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
@media (max-width: 700px) {
  .columns {
    grid-template: 25vh minmax(0, 1fr) / minmax(0, 1fr);
  }
  nav {
    border-right: 0;
    border-bottom: 1px solid var(--line2);
  }
  .top {
    flex-wrap: wrap;
  }
}
</style>
