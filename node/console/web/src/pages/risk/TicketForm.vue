<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Vulnerability } from './risk'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'
import { useContacts } from '../dispatch/dispatch'
import { client, unwrap } from '../../api/client'

/** Sends a unit a ticket for a vulnerability, optionally with the most urgent others of its host. */
const { vulnerability } = defineProps<{ vulnerability: Vulnerability }>()
const { t } = useI18n()
const { unitOptions } = useContacts(() => vulnerability.site)
const fields = (): Field[] => [
  ...(vulnerability.asset.unit ? [] : [{ name: 'unit', options: unitOptions.value, required: true }]),
  { name: 'others', type: 'checkbox' },
]

async function send({ unit, others }: { unit?: string; others?: boolean }) {
  const query = { scope: `${vulnerability.site}!`, host: vulnerability.host, state: 'open', limit: 19 } as const
  const more = others ? (await unwrap(client.GET('/api/v1/weaknesses', { params: { query } }))).rows : []
  await unwrap(
    client.POST('/api/v1/weaknesses/ticket', { body: { ids: [vulnerability, ...more].map((w) => w.id), unit } }),
  )
}
</script>

<template>
  <EditDialog
    :title="
      vulnerability.asset.unit ? t('weakness.ticket_to', { unit: vulnerability.asset.unit }) : t('weakness.ticket')
    "
    :confirm-label="t('weakness.ticket')"
    :help="t('weakness.ticket_help')"
    label-group="weakness.form"
    :value="{}"
    :fields="fields"
    :save="send"
  />
</template>
