<script setup lang="ts">
import { computed, reactive, ref, toRef } from 'vue'
import { useI18n } from 'vue-i18n'
import IncidentClassSelect from './IncidentClassSelect.vue'
import { useCaseDetails, useVocabulary, offerLabel, type EntryPrompt, type CaseView } from './case-details'
import Grading from './Grading.vue'
import HostOutcomeFields from './HostOutcomeFields.vue'
import { listNewOutcomes } from './host-outcomes'
import { offlineAttributes, type OfflineApprovalInput } from './offline-approval'
import OfflineApprovalFields from './OfflineApprovalFields.vue'
import PhoneContacts from './PhoneContacts.vue'
import TicketRecipients from './TicketRecipients.vue'
import { keepUnsentInput } from './unsent-input'
import EventTimeInput from './EventTimeInput.vue'
import { formatTermHeading, isReceivedTicket, isStaff, formatCaseLevel, formatTerm } from '../../cases'
import SignDialog from '../../parts/SignDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { translateValue } from '../../words/node'
import { toBeijingTime } from '../../words/format'
import { parseBeijingTime } from '../people/people'

/**
 * Asks for the values that an offer leaves open, and records the entry in the case. An offer is an action that the
 * node allows. `offer.ask` lists the values to ask for, and a name that ends with "?" is optional.
 *
 * Fields of the entry:
 * - `what` names the event, and `said` holds its parameters.
 * - `by` is the acting role, and `to` lists the receiving roles.
 * - `stated` names the person on whose behalf the user records it.
 * - `at` is when the event happened.
 */
const { prompt: offer, view } = defineProps<{
  /** The offer, with an optional title and subject (`about`) for this dialog. */
  prompt: EntryPrompt
  view: CaseView
}>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const { data: vocabulary, error } = useVocabulary(view.number)
const asksFor = (name: string) => offer.ask?.includes(name) ?? false
const isCorrection = offer.entry.what === 'corrected'
/**
 * With `sign`, the entry is signed with the acting person's own key. A `foreign` offer records the act of another
 * party, which the user cannot sign.
 */
const needsSignature = offer.sign && !offer.foreign
/**
 * Whether the acting role depends on the answers. Either the user chooses it, or it follows from the colour of an early
 * warning, which stands for the warning's severity.
 */
const roleUndecided = !offer.entry.by && (asksFor('colour') || asksFor('by'))
/** Returns the roles whose telephone numbers are shown. */
function findRolesToCall() {
  if (asksFor('answered')) return offer.entry.to // the entry records a call to its receivers
  if (offer.foreign && offer.entry.by) return [offer.entry.by] // the user must ask the acting role for its decision
  return undefined
}
const rolesToCall = findRolesToCall()
const confirmLabel = computed(() => {
  if (needsSignature) return t('cases.sign')
  // `offer.form` names an official form whose draft is submitted with the entry.
  const sendsForm = offer.form && !offer.sign
  return t(sendsForm || (isAnswer && isReceivedTicket(view)) ? 'cases.send' : 'cases.record')
})
const title = computed(() => offer.title ?? offerLabel(offer))

/** The entered values by name. The Grading component writes its answers directly into this object. */
const formValues = reactive<Record<string, string | undefined>>({
  ...(asksFor('facts') && view.facts), // the answers to the grading criteria
  ...(asksFor('class') && { class: view.class?.en }),
  ...(asksFor('level') && { level: view.level?.key }),
  ...offer.entry.said,
})
const text = ref(offer.entry.text ?? '')
/** An answer gives each host of its ticket an outcome. A note may give some of them one. */
const isAnswer = offer.entry.what === 'retest asked for'
const hosts = computed(() => (isAnswer || asksFor('hosts') ? (view.campaign_hosts ?? []) : []))
const chosenOutcomes = ref<Record<string, string>>({})
/** Whether the entry is another person's approval, which was given on paper or by telephone. */
const isOfflineApproval = !!offer.sign && !!offer.foreign
const approval = reactive<OfflineApprovalInput>({ by: '', via: 'phone', at: '', reference: '' })
/** The person on whose behalf the user records the entry. */
const statedBy = toRef(approval, 'by')
const eventTime = ref(offer.entry.at ? toBeijingTime(offer.entry.at).slice(0, 19) : '')

const optionsOf = (...values: string[]) => values.map((value) => ({ value, label: t(`cases.option.${value}`) }))
const roles = computed(() =>
  (vocabulary.value?.roles ?? []).map((r) => ({ value: r.name.en, label: formatTermHeading(r.name) })),
)
/** The options of each field that is a select. All other fields are free text. */
const choices = computed<Record<string, { value: string; label: string }[]>>(() => ({
  level: (vocabulary.value?.levels ?? []).map((l) => ({ value: l.key, label: formatCaseLevel(l) })),
  colour: (vocabulary.value?.colours ?? []).map((c) => ({ value: c.en, label: formatTermHeading(c) })),
  // The task or event that must come first. A task's text is in `do`.
  needs: [
    ...(view.tasks ?? [])
      .filter((task) => !task.done)
      .map((task) => ({ value: task.id, label: formatTermHeading(task.do) })),
    ...(vocabulary.value?.events ?? []).map((e) => ({ value: e.en, label: formatTermHeading(e) })),
  ],
  by: roles.value,
  to: roles.value,
  result: optionsOf('passed', 'failed'),
  outcome: optionsOf('false alarm', 'handed over', 'withdrawn'),
  // A higher site's verdict that a report was falsified or withheld.
  finding: optionsOf('false', 'withheld'),
}))
/** The plain fields of the form. Those that have their own controls are left out. */
const fields = computed(() =>
  [...(offer.ask ?? []), ...(formValues.outcome === 'handed over' ? ['receiver'] : [])]
    .filter((name) => !['facts', 'class', 'text', 'hosts'].includes(name))
    .map((name) => ({ name: name.replace('?', ''), required: !name.endsWith('?') })),
)
/** The name of the acting role. Without a role, the subject of the offer is used. */
const roleName = computed(() => {
  const role = vocabulary.value?.roles.find((r) => r.name.en === offer.entry.by)
  return formatTerm(role?.name) || offer.entry.by || offer.about
})
const freeTextValues = fields.value
  .filter(({ name }) => !choices.value[name])
  .map(({ name }) => toRef(formValues, name))
/** Restores the typed text if the same dialog was closed without being submitted. The first argument identifies it. */
const unsent = keepUnsentInput([view.number, offer.entry, offer.ask], [text, statedBy, ...freeTextValues])

async function submitEntry() {
  // The approval of a document is dated now, because it covers the current text.
  const typedTime = isOfflineApproval && !offer.form ? approval.at : eventTime.value
  const time = typedTime ? parseBeijingTime(typedTime) : undefined
  const { by = offer.entry.by, to, ...otherValues } = formValues
  // In a correction, the time is the corrected value. It is then a parameter, and not the time of this entry.
  const parameters = {
    ...otherValues,
    ...(isOfflineApproval && offlineAttributes(approval)),
    until: formValues.until?.replace('T', ' '),
    at: isCorrection ? time : undefined,
  }
  const filledParameters = Object.entries(parameters).filter(([, value]) => value)
  await caseDetails.enter({
    ...offer.entry,
    said: Object.fromEntries(filledParameters.map(([name, value]) => [name, String(value)])),
    text: text.value,
    hosts: listNewOutcomes(hosts.value, chosenOutcomes.value),
    stated: statedBy.value,
    by,
    to: to ? [to] : offer.entry.to,
    at: isCorrection ? undefined : time,
  })
  unsent.sent()
}
</script>

<template>
  <SignDialog
    class="case-dialog"
    :title
    :confirm-label="confirmLabel"
    :submit="submitEntry"
    @close="caseDetails.prompt = undefined"
  >
    <p class="second prose">{{ offer.about || view.title }}</p>
    <p v-if="unsent.restored" class="note">{{ t('cases.draft_restored') }}</p>
    <TicketRecipients v-if="offer.entry.what === 'notice sent'" :view />
    <PhoneContacts v-if="isStaff() && rolesToCall" :roles="rolesToCall" />
    <p v-if="['closed', 'dismissed'].includes(offer.entry.what)" class="warn">{{ t('cases.read_only_warning') }}</p>
    <HostOutcomeFields v-if="hosts.length" v-model="chosenOutcomes" :hosts :required="isAnswer" />
    <label v-if="asksFor('text')" class="labelled">
      {{ t('cases.field.text') }}
      <textarea v-model.trim="text" name="text" rows="3" maxlength="4000" required />
    </label>
    <IncidentClassSelect v-if="asksFor('class')" v-model="formValues.class" :classes="vocabulary?.classes" required />
    <Grading
      v-if="asksFor('facts') && vocabulary"
      :model-value="formValues"
      :words="vocabulary"
      :number="view.number"
    />
    <div v-if="fields.length" :class="{ pair: fields.length > 1 }">
      <label v-for="{ name, required } in fields" :key="name" class="labelled">
        {{ translateValue('cases.field', name) }}
        <select v-if="choices[name]" v-model="formValues[name]" :name :required>
          <option v-if="!required" :value="undefined">{{ t('word.none') }}</option>
          <option v-for="c in choices[name]" :key="c.value" :value="c.value">{{ c.label }}</option>
        </select>
        <input
          v-else
          v-model.trim="formValues[name]"
          :name
          :required
          :type="name === 'until' ? 'datetime-local' : 'text'"
          maxlength="200"
          autocomplete="off"
        />
      </label>
    </div>
    <template v-if="isOfflineApproval">
      <OfflineApprovalFields :model-value="approval" />
      <p class="note">{{ t('offline_approval.signature_help') }}</p>
    </template>
    <label v-else-if="offer.foreign || roleUndecided" class="labelled">
      {{ roleUndecided ? t('cases.field.stated_if') : t('cases.field.stated', { office: roleName }) }}
      <input v-model.trim="statedBy" name="stated" maxlength="100" :required="!roleUndecided" />
      <span class="note">{{ t('cases.on_behalf_help') }}</span>
    </label>
    <label v-if="!asksFor('text') && !asksFor('reason')" class="labelled">
      {{ t('cases.field.remark') }}
      <input v-model.trim="text" name="text" maxlength="4000" autocomplete="off" />
    </label>
    <EventTimeInput
      v-if="!offer.sign && !offer.form && isStaff()"
      v-model="eventTime"
      :label="t(isCorrection ? 'cases.time.corrected' : 'cases.time.title')"
    />
    <ErrorMessage :text="error" />
  </SignDialog>
</template>
