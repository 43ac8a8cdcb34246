<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CheckTarget } from './checks'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { formatHostName } from '../../compromised'
import { useAction, useLoad, type CallOptions } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'

/** Asks for the host and the incident to which a log check belongs, and passes them to `save`. */
const { initial, save } = defineProps<{
  title: string
  initial: CheckTarget
  /** At least one of the two must be chosen. */
  required?: boolean
  save: (target: CheckTarget) => Promise<void>
}>()
defineEmits<{ cancel: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const host = ref(initial.host ?? '')
const incident = ref(initial.incident ?? '')

async function loadHosts(call: CallOptions) {
  const query = { limit: 1000 }
  const { hosts } = await unwrap(client.GET('/api/v1/compromised/hosts', { ...call, params: { query } }))
  if (!initial.host || hosts.some(({ id }) => id === initial.host)) return hosts
  // The host from whose page the user came may be closed, or far down the list.
  const params = { path: { id: initial.host } }
  return [(await unwrap(client.GET('/api/v1/compromised/hosts/{id}', { ...call, params }))).host, ...hosts]
}
async function loadIncidents(call: CallOptions) {
  if (!hasRight('cases')) return []
  const query = { kind: 'incident', state: 'open', limit: 500 } as const
  return (await unwrap(client.GET('/api/v1/cases', { ...call, params: { query } }))).rows
}
const { data: hosts, error: hostsError } = useLoad(loadHosts)
const { data: incidents, error: incidentsError } = useLoad(loadIncidents)
</script>

<template>
  <ConfirmDialog
    :title
    :confirm-label="title"
    :error="error || hostsError || incidentsError"
    :ready="!busy && (!required || !!host || !!incident)"
    @confirmed="run(() => save({ host, incident }))"
    @cancel="$emit('cancel')"
  >
    <p class="second">{{ t('kept_checks.help') }}</p>
    <label class="labelled">
      {{ t('kept_checks.host') }}
      <select v-model="host" name="host">
        <option value="">{{ t('kept_checks.no_target') }}</option>
        <option v-for="h in hosts" :key="h.id" :value="h.id" translate="no">
          {{ joinParts(formatHostName(h), !!h.name && h.address, !!tree.root?.children.length && nameOf(h.site)) }}
        </option>
      </select>
    </label>
    <label v-if="hasRight('cases')" class="labelled">
      {{ t('kept_checks.incident') }}
      <select v-model="incident" name="incident">
        <option value="">{{ t('kept_checks.no_target') }}</option>
        <option v-for="c in incidents" :key="c.number" :value="c.number">{{ joinParts(c.number, c.title) }}</option>
      </select>
    </label>
    <p v-if="incident" class="note">{{ t('kept_checks.incident_help') }}</p>
  </ConfirmDialog>
</template>

<style scoped>
select {
  width: 100%;
  min-width: 0;
}
label {
  min-width: 0;
}
</style>
