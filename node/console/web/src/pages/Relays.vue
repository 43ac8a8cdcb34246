<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../api/client'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import ContentSection from '../parts/ContentSection.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import { hasRight } from '../session'
import { formatMinute } from '../words/time'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import { optionsOf } from './dispatch/dispatch'
import ScannerDialog from './relays/ScannerDialog.vue'
import ScannerList from './relays/ScannerList.vue'

/**
 * Lists the relays that users have declared. A relay is a host that passes on the traffic of others, such as a proxy,
 * so its address in an alert can hide the real host. Scanners and jump hosts are declared here too. The side panel
 * suggests addresses that behave like relays. Editing needs the right 'issue', which is the right to issue policies.
 */
type Relay = Schemas['Relay']
const kinds = [
  'proxy',
  'load_balancer',
  'cdn',
  'dns_forwarder',
  'nat',
  'mail_gateway',
  'log_relay',
  'scanner',
  'jump_host',
]

const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/relays', o)), { every: 10_000 })
const columns = computed(() => [t('relays.address'), t('relays.kind'), t('relays.note')])

const isAddingScanner = ref(false)
const edited = ref<Partial<Relay>>()
// The address identifies a declaration, so it cannot be edited.
const fields = (draft: Relay): Field[] => [
  ...(draft.id ? [] : [{ name: 'address', required: true, example: '10.0.0.8' }]),
  { name: 'kind', required: true, options: optionsOf('relays.kinds', kinds) },
  { name: 'note', wide: true },
]
const save = ({ address, kind, note }: Relay) =>
  unwrap(client.POST('/api/v1/relays', { body: { address, kind, note } }))
const remove = () => unwrap(client.DELETE('/api/v1/relays/{id}', { params: { path: { id: edited.value!.id! } } }))
</script>

<template>
  <SplitView :side="t('relays.suggested')">
    <Tabs>
      <button v-if="hasRight('issue')" class="button small" @click="isAddingScanner = true">
        {{ t('scanners.add') }}
      </button>
      <AddButton v-if="hasRight('issue')" @click="edited = {}">{{ t('relays.add') }}</AddButton>
    </Tabs>
    <ErrorMessage :text="error" />
    <ScannerList v-if="data?.scanners.length" :scanners="data.scanners" @changed="reload" />
    <ScannerDialog v-if="isAddingScanner" @done="reload" @close="isAddingScanner = false" />
    <EmptyState v-if="data?.declared.length === 0" :title="t('relays.none')" :help="t('relays.help')" manual="relays" />
    <DataTable v-else v-slot="{ row }" class="list" :columns :rows="data?.declared" row-key="id">
      <td class="mono">
        <button v-if="hasRight('issue')" class="link" @click="edited = row">{{ row.address }}</button>
        <template v-else>{{ row.address }}</template>
      </td>
      <td>{{ t(`relays.kinds.${row.kind}`) }}</td>
      <td class="second" translate="no">{{ row.note }}</td>
    </DataTable>
    <EditDialog
      v-if="edited"
      :title="edited.id ? edited.address! : t('relays.add')"
      :help="t('relays.help')"
      label-group="relays"
      :value="edited"
      :fields
      :save
      :remove="edited.id ? remove : undefined"
      @done="reload"
      @close="edited = undefined"
    />
    <template #side>
      <ContentSection :title="t('relays.suggested')">
        <p class="second">{{ t(data?.suggested.length ? 'relays.check_first' : 'relays.none_suggested') }}</p>
      </ContentSection>
      <ContentSection v-for="s in data?.suggested" :key="s.address + s.reason">
        <p class="spread">
          <b class="mono">{{ s.address }}</b>
          <button v-if="hasRight('issue')" class="link" @click="edited = { address: s.address, kind: s.kind }">
            {{ t('relays.declare') }}
          </button>
        </p>
        <p>{{ t(`relays.reasons.${s.reason}`, { kind: t(`relays.kinds.${s.kind}`) }) }}</p>
        <p class="note">{{ t('relays.seen', { n: s.clients, time: formatMinute(s.seen) }) }}</p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
