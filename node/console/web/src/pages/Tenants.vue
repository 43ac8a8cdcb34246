<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../api/client'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { formatTime, formatCount } from '../words/format'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import { optionsOf, useContacts } from './dispatch/dispatch'

/**
 * Lists this site's cloud tenants, with the result of the last read of each tenant's cloud API (`reading`).
 *
 * Only a saved tenant has a `version`. `reading.of` is the version of the tenant's settings that the last read used, so
 * a different value means that a read is still due. `reading.acts` counts the log records collected so far.
 */
type Tenant = Schemas['CloudTenant']
const { t } = useI18n()
const { unitName, unitOptions } = useContacts()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/clouds/tenants', o)), { every: 3000 })
const editing = ref<Partial<Tenant>>()
/**
 * The VPCs of the tenant that is being edited, each with its networks as one text. `management` marks the VPC from
 * which the cloud is administered.
 */
const vpcs = ref<(Omit<Schemas['CloudVPC'], 'networks'> & { networks?: string })[]>([])

function edit(tenant: Partial<Tenant>) {
  editing.value = tenant
  vpcs.value = tenant.vpcs?.map((v) => ({ ...v, networks: v.networks?.join(' ') })) ?? []
}
const credentialFields = (draft: Tenant): Field[] => [
  { name: 'region', required: true, example: 'cn-south-1' },
  { name: 'key_id', required: true },
  { name: 'secret', type: 'password' },
  ...(draft.provider === 'huawei' ? [{ name: 'project', required: true }] : []),
  { name: 'endpoint', example: 'https://{service}.cloud.example.gov.cn' },
  ...(draft.endpoint ? [{ name: 'roots', type: 'long' as const }] : []), // root certificates in PEM
]
// `platform` is the cloud's name as free text. `provider` selects the vendor's API; without one, nothing is read.
const fields = (draft: Tenant): Field[] => [
  ...(draft.version ? [] : [{ name: 'id', required: true, example: 'school' }]),
  { name: 'name', required: true },
  { name: 'platform', required: true },
  { name: 'unit', options: unitOptions.value },
  { name: 'provider', options: optionsOf('tenants.provider_name', ['alibaba', 'huawei', 'tencent']) },
  ...(draft.provider ? credentialFields(draft) : []),
]
function save(tenant: Tenant) {
  const parsedVpcs = vpcs.value.map((v) => ({ ...v, vni: v.vni || 0, networks: v.networks?.match(/[^\s,，]+/g) ?? [] }))
  return unwrap(client.POST('/api/v1/clouds/tenants', { body: { ...tenant, vpcs: parsedVpcs } }))
}
const remove = () =>
  unwrap(client.DELETE('/api/v1/clouds/tenants/{id}', { params: { path: { id: editing.value!.id! } } }))
// `optionsOf(group, values)` labels each value with the translation of `group.value`.
const columns = computed(() => optionsOf('tenants', ['name', 'platform', 'unit', 'read']).map((o) => o.label))
</script>

<template>
  <SplitView :side="t('tenants.title')">
    <Tabs>
      <AddButton v-if="hasRight('system')" @click="edit({})">{{ t('tenants.add') }}</AddButton>
    </Tabs>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data?.length === 0" :title="t('tenants.none')" :help="t('tenants.help')" manual="clouds">
      <button v-if="hasRight('system')" class="link" @click="edit({})">{{ t('tenants.add') }}</button>
    </EmptyState>
    <DataTable
      v-else
      v-slot="{ row: { tenant, reading } }"
      class="list"
      :columns
      :rows="data"
      :row-key="({ tenant }) => tenant.id"
    >
      <td>
        <button v-if="hasRight('system')" class="link" @click="edit(tenant)">{{ tenant.name }}</button>
        <template v-else>{{ tenant.name }}</template>
        <p class="note">{{ tenant.id }}</p>
      </td>
      <td>
        {{ tenant.platform }}
        <p class="note">{{ t(`tenants.provider_name.${tenant.provider || 'none'}`) }} {{ tenant.region }}</p>
      </td>
      <td class="second">{{ unitName(tenant.unit) || '—' }}</td>
      <td v-if="!tenant.provider" class="second">—</td>
      <td v-else-if="reading.of !== tenant.version" class="second">{{ t('tenants.reading') }}</td>
      <td v-else>
        {{ formatTime(reading.at!) }}
        <p class="note">
          {{ t('tenants.taken', { logs: formatCount(reading.acts), findings: formatCount(reading.findings) }) }}
        </p>
        <p v-for="(why, part) in reading.errors" :key="part" class="note bad">
          {{ t(`tenants.failed.${part}`, { why }) }}
        </p>
      </td>
    </DataTable>
    <EditDialog
      v-if="editing"
      :title="editing.name ?? t('tenants.add')"
      label-group="tenants"
      :value="editing"
      :fields
      :save
      :remove="editing.id ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    >
      <p class="note">{{ t('tenants.vpcs') }}</p>
      <p v-for="(v, i) in vpcs" :key="i" class="vpc">
        <input v-model.trim="v.id" required name="vpc" aria-label="VPC ID" placeholder="VPC ID" />
        <input v-model="v.networks" name="networks" :aria-label="t('entry.networks')" placeholder="172.16.0.0/16" />
        <input v-model="v.vni" type="number" aria-label="VNI" placeholder="VNI" />
        <label class="inline">
          <input v-model="v.management" type="checkbox" />
          {{ t('clouds.view.management') }}
        </label>
        <button type="button" class="tool" :aria-label="t('editing.remove')" @click="vpcs.splice(i, 1)">
          <X class="icon" />
        </button>
      </p>
      <p>
        <button type="button" class="link" @click="vpcs.push({ id: '' })">{{ t('tenants.add_vpc') }}</button>
      </p>
    </EditDialog>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.vpc {
  display: grid;
  grid-template-columns: 1fr 1.3fr 90px auto auto;
  align-items: center;
  gap: 8px;
}
</style>
