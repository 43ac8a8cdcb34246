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

/** Attaches the capture and transcript to an incident: with one click if the alert is already in an incident, otherwise to the chosen one. */
const { alert: a, group, fetched } = defineProps<{ alert: PlacedAlert; group: string; fetched: Schemas['Exhibit'] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const pollOpenIncidents = (group?: string) =>
  useLoad(
    (o) => unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { kind: 'incident', state: 'open', group } } })),
    { every: 30_000 },
  ).data
const [incidentsOfGroup, allIncidents] = [pollOpenIncidents(group), pollOpenIncidents()]
const linkedIncident = computed(() => incidentsOfGroup.value?.rows[0])
const others = computed(() => allIncidents.value?.rows.filter((c) => c.number !== linkedIncident.value?.number) ?? [])
const attachedTo = ref('')

const attach = (number: string) =>
  run(async () => {
    const about = { id: a.id, site: a.origin, sm3: fetched.sm3 }
    const text = new File(['\ufeff', transcriptFile(a, fetched)], '') // the byte order mark makes Windows read it as UTF-8
    const params = { path: { number } }
    // A case's record cannot be edited, so files that it already has are not added again.
    const { files = [] } = await unwrap(client.GET('/api/v1/cases/{number}', { params }))
    const isStored = (name: string) => files.some((f) => f.sm3 === about.sm3) && files.some((f) => f.name === name)
    for (const body of [
      { name: `${a.id}.pcapng`, content: fetched.capture, sm3: fetched.sm3, text: t('evidence.file.capture', about) },
      { name: `${a.id}.txt`, content: await readAsBase64(text), text: t('evidence.file.transcript', about) },
    ])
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
  <DropdownMenu v-if="others.length || !linkedIncident" class="button small" :disabled="busy" align-left>
    <template #button>{{ t(linkedIncident ? 'evidence.attach_other' : 'evidence.attach') }}…</template>
    <button v-for="c in others" :key="c.number" class="incident" @click="attach(c.number)">
      <span class="clip">{{ joinParts(c.number, c.title) }}</span>
    </button>
    <p v-if="!others.length" class="second incident">{{ t('evidence.no_incident') }}</p>
  </DropdownMenu>
  <ErrorMessage :text="error" />
</template>

<style scoped>
.incident {
  max-width: min(400px, 70vw);
}
.trouble {
  flex-basis: 100%;
}
</style>
