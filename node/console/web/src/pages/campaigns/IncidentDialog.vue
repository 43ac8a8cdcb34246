<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatSites, type CampaignView } from './campaign'
import { client, unwrap } from '../../api/client'
import { isOwnSite } from '../../blocking'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'

/** Opens a campaign's incident, and sends its tickets. */
const { campaign } = defineProps<{ campaign: CampaignView }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const consequences = computed(() => {
  const sites = new Set(campaign.members.filter((m) => m.state !== 'cleaned' && !isOwnSite(m.site)).map((m) => m.site))
  const tickets = sites.size ? [t('campaign.cases.tickets', { sites: formatSites([...sites]) })] : []
  return [t('campaign.cases.one_incident'), ...tickets, t('campaign.cases.later')]
})

async function submit() {
  const params = { path: { id: campaign.id } }
  const { tickets = [] } = await unwrap(client.POST('/api/v1/compromised/campaigns/{id}/incident', { params }))
  toast(t('campaign.cases.done', { n: tickets.length }))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('campaign.cases.action')"
    :confirm-label="t('campaign.cases.action')"
    :consequences
    :error
    :ready="!busy"
    @confirmed="run(submit)"
    @cancel="emit('close')"
  />
</template>
