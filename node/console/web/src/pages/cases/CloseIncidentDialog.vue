<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCaseDetails, type CaseView } from './case-details'
import { cleanHost, closeGroups, fetchOpenGroups, fetchOpenHosts } from './closing'
import EventTimeInput from './EventTimeInput.vue'
import { findDisposalOffer, listOpenObligations, listWaivers } from './owed'
import type { Schemas } from '../../api/client'
import { formatTermHeading, formatTerms, joinParts } from '../../cases'
import { formatHostName } from '../../compromised'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { localizedWording } from '../../words/wording'
import { parseBeijingTime } from '../people/people'

/**
 * Closes an incident, and offers to close its alert groups and compromised hosts with it. If the end of the
 * remediation is still owed, that is recorded first. Each other open duty is waived with a reason, or stays as missing.
 * The dialog stays open to list whatever could not be closed.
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

const {
  data: related,
  busy: loading,
  error: loadError,
} = useLoad(async (call) => {
  if (!hasRight('triage')) return undefined
  const [groups, hosts] = await Promise.all([fetchOpenGroups(view, call), fetchOpenHosts(view, call)])
  return { groups, hosts }
})
const closesGroups = ref(true)
const untickedHosts = reactive(new Set<string>())
const cleanedHosts = reactive(new Set<string>())
const tickedHosts = computed(() => related.value?.hosts.filter((host) => !untickedHosts.has(host.id)) ?? [])
const toggleHost = (id: string) => untickedHosts.delete(id) || untickedHosts.add(id)
const failures = ref<string[]>([])

async function closeIncident() {
  if (disposal.value) {
    const at = disposedAt.value ? parseBeijingTime(disposedAt.value) : undefined
    await caseDetails.post({ ...disposal.value.entry, at })
    disposal.value = undefined
  }
  for (const waiver of listWaivers(owed.value, reasons)) await caseDetails.post(waiver)
  await caseDetails.post({ ...offer.entry, text: remark.value, stated: statedBy.value })
}

const submit = () =>
  run(async () => {
    if (!view.closed) await closeIncident()
    const text = t('incident_flow.closed_with', { number: view.number })
    const groups = await closeGroups(closesGroups.value ? (related.value?.groups ?? []) : [], text)
    const failed = groups.failures
    for (const host of tickedHosts.value.filter(({ id }) => !cleanedHosts.has(id))) {
      const failure = await cleanHost(host, text)
      if (failure) failed.push(failure)
      else cleanedHosts.add(host.id)
    }
    failures.value = failed
    if (failed.length) return
    toast(t('incident_flow.closed', { number: view.number, groups: groups.closed, hosts: cleanedHosts.size }))
    caseDetails.closing = undefined
  })
</script>

<template>
  <ConfirmDialog
    class="case-dialog"
    :title
    :confirm-label="t(failures.length ? 'incident_flow.retry' : 'cases.action.closed')"
    :error="error || loadError"
    :ready="!busy && !loading"
    @confirmed="submit"
    @cancel="caseDetails.closing = undefined"
  >
    <p class="second prose">{{ view.title }}</p>
    <div v-if="failures.length" class="trouble" role="alert">
      <p>{{ t('incident_flow.leftovers') }}</p>
      <p v-for="(failure, i) in failures" :key="i">{{ failure }}</p>
    </div>
    <template v-else>
      <p class="warn">{{ t('cases.read_only_warning') }}</p>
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
      <label v-if="related?.groups.length" class="inline">
        <input v-model="closesGroups" name="groups" type="checkbox" />
        {{ t('incident_flow.close_groups', related.groups.length) }}
      </label>
      <fieldset v-if="related?.hosts.length">
        <legend>{{ t('incident_flow.clean_hosts', tickedHosts.length) }}</legend>
        <label v-for="host in related.hosts" :key="host.id" class="inline">
          <input name="hosts" type="checkbox" :checked="!untickedHosts.has(host.id)" @change="toggleHost(host.id)" />
          {{ joinParts(formatHostName(host), localizedWording(host.threats[0]!.name)) }}
        </label>
      </fieldset>
      <label v-if="offer.foreign" class="labelled">
        {{ t('cases.field.stated_if') }}
        <input v-model.trim="statedBy" name="stated" maxlength="100" required />
      </label>
      <label class="labelled">
        {{ t('cases.field.remark') }}
        <input v-model.trim="remark" name="text" maxlength="4000" autocomplete="off" />
      </label>
    </template>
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
