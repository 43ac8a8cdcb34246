<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { now } from '../clock'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import Meter from '../parts/Meter.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { formatCount, formatNames } from '../words/format'
import { formatMinute } from '../words/time'
import { splitItems } from './assets/assets'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import { dayOf, formatList, optionsOf } from './dispatch/dispatch'

/**
 * This site's network scans, and the authorisations that every scan requires. The API type of an authorisation is
 * `Permit`.
 *
 * A round is one run of a scan. It has tried `passed` of `total` addresses. `answered` of them replied, and `new` were
 * unknown machines. `why` explains its state, for example with the error of a failed round.
 */
type Scan = Schemas['InventoryScan']
type Permit = Schemas['Permit']
const { t } = useI18n()
const { data: scans, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/scans', o)), { every: 2000 })
const {
  data: permits,
  error: permitsError,
  reload: reloadPermits,
} = useLoad((o) => unwrap(client.GET('/api/v1/authorisations', o)))

const target = useParam('target')
const editedScan = ref<Partial<Scan> | undefined>(target.value ? { targets: [target.value] } : undefined)
const scanFields: Field[] = [
  { name: 'targets', type: 'list', required: true, wide: true, example: '10.106.8.0/24' },
  { name: 'ports', example: 'common,8000-8100' },
  { name: 'every', type: 'number', example: '168' }, // hours between rounds; empty for a single round
  { name: 'nmap', type: 'checkbox' },
]
const startScan = (s: Scan) =>
  unwrap(client.POST('/api/v1/scans', { body: { ...s, targets: splitItems(s.targets), every: Number(s.every) || 0 } }))
const deleteScan = () =>
  unwrap(client.DELETE('/api/v1/scans/{id}', { params: { path: { id: editedScan.value!.id! } } }))

const editedPermit = ref<Partial<Permit>>()
const permitFields = (): Field[] => [
  { name: 'reference', required: true }, // number or title of the written authorisation
  { name: 'granted_by', required: true },
  { name: 'targets', type: 'list', required: true, wide: true, example: '10.106.0.0/16, *.example.gov.cn' },
  { name: 'exclude', type: 'list', wide: true },
  // The purposes are discovering machines, checking for vulnerabilities, and inspecting databases and file shares.
  { name: 'purposes', type: 'several', options: optionsOf('permits.purpose', ['inventory', 'weaknesses', 'data']) },
  { name: 'until', type: 'date', required: true },
  { name: 'hours', example: '22:00-06:00' },
  { name: 'rate', type: 'number', required: true }, // probes per second, at most
]
const savePermit = (p: Permit) =>
  unwrap(
    client.POST('/api/v1/authorisations', {
      body: {
        ...p,
        targets: splitItems(p.targets),
        exclude: splitItems(p.exclude),
        until: `${p.until}T23:59:59+08:00`,
      },
    }),
  )
const withdrawPermit = () =>
  unwrap(client.DELETE('/api/v1/authorisations/{id}', { params: { path: { id: editedPermit.value!.id! } } }))
const columns = computed(() => [
  t('scans.targets'),
  t('scans.round'),
  t('scans.result'),
  { label: t('scans.next_run'), number: true },
])
</script>

<template>
  <SplitView :side="t('permits.title')" :width="440">
    <Tabs>
      <AddButton v-if="hasRight('triage')" @click="editedScan = {}">{{ t('scans.add') }}</AddButton>
    </Tabs>
    <ErrorMessage :text="error" />
    <EmptyState v-if="scans?.length === 0" :title="t('scans.none')" :help="t('scans.help')" manual="assets" />
    <DataTable
      v-else
      v-slot="{ row: { scan, round, next } }"
      class="list"
      :columns
      :rows="scans"
      :row-key="({ scan }) => scan.id"
      :row-attrs="({ round }) => ({ 'data-state': round.state })"
    >
      <td>
        <button v-if="hasRight('triage')" class="link" @click="editedScan = scan">
          {{ formatNames(scan.targets) }}
        </button>
        <template v-else>{{ formatNames(scan.targets) }}</template>
        <p class="note">{{ formatList([scan.ports?.replace('common', t('scans.common')), scan.nmap && 'nmap']) }}</p>
      </td>
      <td>
        <span :class="{ bad: round.state === 'failed' }">
          {{ t(`scans.state.${round.state}`) }} {{ round.ended && formatMinute(round.ended) }}
        </span>
        <Meter v-if="round.state === 'running'" :fraction="round.passed / round.total" tone="accent" />
        <p class="note">
          {{
            round.why ||
            t('scans.passed', {
              n: formatCount(round.passed),
              total: formatCount(round.total),
              excluded: round.excluded,
            })
          }}
        </p>
      </td>
      <td>
        {{ t('scans.answered', { n: formatCount(round.answered) }) }}
        <p v-if="round.new" class="note">
          <RouterLink to="/assets?only=unclaimed">{{ t('scans.new', { n: formatCount(round.new) }) }}</RouterLink>
        </p>
      </td>
      <td class="number second">
        {{ next && formatMinute(next) }}
        <p class="note">{{ scan.every ? t('scans.interval', { n: scan.every }) : t('scans.once') }}</p>
      </td>
    </DataTable>
    <EditDialog
      v-if="editedScan"
      :title="t('scans.title')"
      :help="t('scans.help')"
      :confirm-label="t('scans.start')"
      label-group="scans"
      :value="editedScan"
      :fields="scanFields"
      :save="startScan"
      :remove="editedScan.id ? deleteScan : undefined"
      @done="reload"
      @close="editedScan = undefined"
    />
    <EditDialog
      v-if="editedPermit"
      :title="t('permits.add')"
      label-group="permits"
      :value="editedPermit"
      :fields="permitFields"
      :save="savePermit"
      :remove="editedPermit.id ? withdrawPermit : undefined"
      @done="reloadPermits"
      @close="editedPermit = undefined"
    />
    <template #side>
      <ContentSection :title="t('permits.title')" :note="permits && formatCount(permits.length)">
        <template #end>
          <button
            v-if="hasRight('issue')"
            class="button small"
            @click="editedPermit = { purposes: ['inventory'], rate: 50 }"
          >
            {{ t('permits.add') }}
          </button>
        </template>
        <p class="second">{{ t('permits.help') }}</p>
        <ErrorMessage :text="permitsError" />
      </ContentSection>
      <ContentSection v-for="p in permits" :key="p.id">
        <p class="spread">
          <b>{{ p.reference }}</b>
          <button v-if="hasRight('issue')" class="link" @click="editedPermit = { ...p, until: dayOf(p.until) }">
            {{ t('permits.edit') }}
          </button>
        </p>
        <p>{{ formatList(p.targets) }}</p>
        <dl>
          <dt>{{ t('permits.exclude') }}</dt>
          <dd>{{ formatList(p.exclude) || '—' }}</dd>
          <dt>{{ t('permits.purposes') }}</dt>
          <dd>{{ formatList(p.purposes.map((purpose) => t(`permits.purpose.${purpose}`))) }}</dd>
          <dt>{{ t('permits.hours') }}</dt>
          <dd>{{ p.hours ?? t('permits.all_day') }} · {{ t('permits.rate_value', { n: p.rate }) }}</dd>
          <dt>{{ t('permits.granted_by') }}</dt>
          <dd>{{ p.granted_by }}</dd>
          <dt>{{ t('permits.until') }}</dt>
          <dd>
            {{ dayOf(p.until) }}
            <b v-if="Date.parse(p.until) < now" class="bad">{{ t('permits.ended') }}</b>
          </dd>
        </dl>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
