<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCaseDetails, type CaseView } from './case-details'
import ClosingHosts from './ClosingHosts.vue'
import EventTimeInput from './EventTimeInput.vue'
import { useReleaseOffers } from './isolations'
import { findDisposalOffer, listOpenObligations, listWaivers } from './owed'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { formatTermHeading, formatTerms, joinParts } from '../../cases'
import { useAction, useLoad, type CallOptions } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { describeError } from '../../words/format'
import { toastWithNotices } from '../orders/wording'
import { parseBeijingTime } from '../people/people'

/**
 * Closes an incident with its alert groups and the ticked hosts. The node proposes the hosts and counts the groups.
 * If the end of the remediation is still owed, that is recorded first. Each other open duty is waived with a reason,
 * or stays as missing.
 */
const { offer, view } = defineProps<{ offer: Schemas['CaseOffer']; view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const { run, busy, error } = useAction()

const disposalOffer = findDisposalOffer(view)
const disposal = ref(disposalOffer?.foreign || disposalOffer?.refusal ? undefined : disposalOffer)
const title = t(disposal.value ? 'incident_flow.finish_and_close' : 'cases.action.closed')
const disposedAt = ref('')
const remark = ref('')
const statedBy = ref('')
const owed = computed(() => listOpenObligations(view, disposal.value))
const reasons = reactive<Record<string, string>>({})

const params = { path: { number: view.number } }
/** The IDs of the ticked hosts. Until the user changes a tick, the node's proposal applies. */
const chosenHosts = ref<string[]>()
const closesGroups = ref(true)

async function loadPreview(call: CallOptions) {
  const preview = (hosts?: string[]) =>
    unwrap(client.POST('/api/v1/cases/{number}/closure/preview', { ...call, params, body: { hosts } }))
  try {
    return await preview(chosenHosts.value)
  } catch (e) {
    if (!(e instanceof Problem) || e.code !== 'bad_request' || !chosenHosts.value) throw e
    // A ticked host has been closed in the meantime.
    const { hosts } = await preview([])
    return preview(chosenHosts.value.filter((id) => hosts.some(({ host }) => host.id === id)))
  }
}
const {
  data: closure,
  busy: loading,
  error: loadError,
  reload,
} = useLoad(loadPreview, { watch: () => chosenHosts.value })
const shownHosts = computed(() => closure.value?.hosts.filter((h) => h.clean).map(({ host }) => host.id) ?? [])
const tickedHosts = computed({
  get: () => chosenHosts.value ?? shownHosts.value,
  set: (ids) => (chosenHosts.value = ids),
})

const { offers: releases, tickedKeys: tickedReleases, liftTicked } = useReleaseOffers(view, () => closure.value?.hosts)

/** Lifts the ticked isolations. The incident stays closed if that fails, and its page then offers the lift again. */
async function releaseAndReport(outcome: string) {
  const opening = outcome + t('alert_list.separator')
  try {
    const { orders, notices } = await liftTicked(`${t('cases.action.closed')} ${view.number}`)
    toastWithNotices(orders.length ? opening + t('orders.release.done') : outcome, notices)
  } catch (e) {
    toast(opening + t('orders.release.failed', { why: describeError(e) }), undefined, { warning: true })
  }
}

async function recordDuties() {
  if (disposal.value) {
    const at = disposedAt.value ? parseBeijingTime(disposedAt.value) : undefined
    await caseDetails.post({ ...disposal.value.entry, at })
    disposal.value = undefined
  }
  for (const waiver of listWaivers(owed.value, reasons)) await caseDetails.post(waiver)
}

async function closeIncident() {
  const body = {
    hosts: shownHosts.value,
    keep_groups: !closesGroups.value,
    seen_groups: closesGroups.value ? closure.value!.groups : 0,
    by: offer.entry.by,
    stated: statedBy.value,
    text: remark.value,
  }
  if (!view.closed) await recordDuties()
  const closing = unwrap(client.POST('/api/v1/cases/{number}/closure', { params, body }))
  await caseDetails.change(closing.then(({ incident }) => incident))
  const { groups, cleaned, left } = await closing
  const outcome = t('incident_flow.closed', { number: view.number, groups, hosts: cleaned.length })
  await releaseAndReport(left ? t('incident_flow.closed_with_rest', { outcome, n: left }) : outcome)
  caseDetails.closing = undefined
}

async function submit() {
  if (await run(closeIncident)) return
  // The numbers may have changed. The ticks stay as the user has seen them.
  chosenHosts.value = shownHosts.value
  await reload()
}
</script>

<template>
  <ConfirmDialog
    class="case-dialog"
    :title
    :confirm-label="t('cases.action.closed')"
    :error="error || loadError"
    :ready="!busy && !loading && !loadError"
    @confirmed="submit"
    @cancel="caseDetails.closing = undefined"
  >
    <p class="second prose">{{ view.title }}</p>
    <p class="warn">{{ t('cases.read_only_warning') }}</p>
    <p v-if="closure?.open_tasks" class="warn open-tasks">
      {{ t('incident_flow.open_tasks', { n: closure.open_tasks, all: closure.tasks }) }}
    </p>
    <ClosingHosts v-if="closure?.hosts.length" v-model="tickedHosts" :hosts="closure.hosts" />
    <div v-if="releases.length">
      <p v-for="{ key, name } in releases" :key>
        <label class="inline">
          <input v-model="tickedReleases" name="release" type="checkbox" :value="key" />
          {{ t('orders.release.offer', { name }) }}
        </label>
      </p>
      <p class="note">{{ t('orders.release.help') }}</p>
    </div>
    <div v-if="closure && closure.groups + closure.shared + closure.held">
      <label v-if="closure.groups" class="inline">
        <input v-model="closesGroups" name="groups" type="checkbox" />
        {{ t('incident_flow.close_groups', closure.groups) }}
      </label>
      <p v-if="closure.shared" class="note">{{ t('incident_flow.shared_groups', { n: closure.shared }) }}</p>
      <p v-if="closure.held" class="note">{{ t('incident_flow.held_groups', { n: closure.held }) }}</p>
    </div>
    <fieldset v-if="owed.length">
      <legend class="warn">{{ t('incident_flow.owed', owed.length) }}</legend>
      <label v-for="o in owed" :key="o.id" class="labelled" :data-owed="o.id">
        {{ joinParts(formatTermHeading(o.from), formatTermHeading(o.what), formatTerms(o.to)) }}
        <input
          v-model.trim="reasons[o.id]"
          maxlength="400"
          autocomplete="off"
          :disabled="!o.may_waive"
          :placeholder="t(o.may_waive ? 'incident_flow.waiver_reason' : 'incident_flow.duty_above')"
        />
      </label>
    </fieldset>
    <EventTimeInput v-if="disposal" v-model="disposedAt" :label="t('incident_flow.finished_at')" />
    <label v-if="offer.foreign" class="labelled">
      {{ t('cases.field.stated_if') }}
      <input v-model.trim="statedBy" name="stated" maxlength="100" required />
    </label>
    <label class="labelled">
      {{ t('cases.field.remark') }}
      <input v-model.trim="remark" name="text" maxlength="4000" autocomplete="off" />
    </label>
  </ConfirmDialog>
</template>

<style scoped>
fieldset {
  display: grid;
  gap: 6px;
  margin: 0;
  padding: 6px 0 0;
  border: 0;
}
legend {
  padding: 0;
}
</style>
