<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { PlacedAlert } from './evidence'
import { transcriptFile } from './text'
import { client, unwrap, type Schemas } from '../../api/client'
import { casePath, joinParts } from '../../cases'
import { readAsBase64, useAction, useLoad } from '../../load'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'
import { rethrowLocalized } from '../cases/case-details'

/**
 * Attaches an alert's evidence (`fetched`) to an incident, as a packet capture and its text transcript. If the alert's
 * `group` already belongs to an incident, one click attaches the files to it. A menu offers the other open incidents.
 */
const { alert, group, fetched } = defineProps<{ alert: PlacedAlert; group: string; fetched: Schemas['Exhibit'] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const pollOpenIncidents = (group?: string) =>
  useLoad(
    (o) => unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { kind: 'incident', state: 'open', group } } })),
    { every: 30_000 },
  ).data
const [incidentsOfGroup, allIncidents] = [pollOpenIncidents(group), pollOpenIncidents()]
const linkedIncident = computed(() => incidentsOfGroup.value?.rows[0])
const otherIncidents = computed(
  () => allIncidents.value?.rows.filter((c) => c.number !== linkedIncident.value?.number) ?? [],
)
const attachedTo = ref('')

const attach = (number: string) =>
  run(async () => {
    const labelValues = { id: alert.id, site: alert.origin, sm3: fetched.sm3 } // `sm3` is the hash of the capture
    // The byte order mark makes Windows read the text as UTF-8.
    const transcript = new File(['\ufeff', transcriptFile(alert, fetched)], '')
    const params = { path: { number } }
    // A case's record cannot be edited, so files that it already has are not added again.
    const { files = [] } = await unwrap(client.GET('/api/v1/cases/{number}', { params }))
    const hasCapture = files.some((f) => f.sm3 === labelValues.sm3)
    const isStored = (name: string) => hasCapture && files.some((f) => f.name === name)
    const uploads = [
      {
        name: `${alert.id}.pcapng`,
        content: fetched.capture,
        sm3: fetched.sm3,
        text: t('evidence.file.capture', labelValues),
      },
      {
        name: `${alert.id}.txt`,
        content: await readAsBase64(transcript),
        text: t('evidence.file.transcript', labelValues),
      },
    ]
    for (const body of uploads)
      if (!isStored(body.name))
        await unwrap(client.POST('/api/v1/cases/{number}/files', { params, body })).catch(rethrowLocalized)
    attachedTo.value = number
    toast(t('evidence.attached', { number }))
  })
</script>

<template>
  <RouterLink v-if="attachedTo" :to="casePath({ kind: 'incident', number: attachedTo })">
    {{ t('evidence.attached', { number: attachedTo }) }}
  </RouterLink>
  <button
    v-else-if="linkedIncident"
    class="button small"
    :disabled="busy"
    :title="linkedIncident.title"
    @click="attach(linkedIncident.number)"
  >
    {{ t('evidence.attach_to', { number: linkedIncident.number }) }}
  </button>
  <DropdownMenu v-if="otherIncidents.length || !linkedIncident" class="button small" :disabled="busy" align-left>
    <template #button>{{ t(linkedIncident ? 'evidence.attach_other' : 'evidence.attach') }}…</template>
    <button v-for="c in otherIncidents" :key="c.number" class="incident" @click="attach(c.number)">
      <span class="clip">{{ joinParts(c.number, c.title) }}</span>
    </button>
    <p v-if="!otherIncidents.length" class="second incident">{{ t('evidence.no_incident') }}</p>
  </DropdownMenu>
  <ErrorMessage :text="error" />
</template>

<style scoped>
.incident {
  max-width: min(400px, 70vw);
}
/* This is the root element of `ErrorMessage`. It gets a line of its own. */
.trouble {
  flex-basis: 100%;
}
</style>
