<script setup lang="ts">
import { FileDown } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../api/client'
import { serverTime } from '../clock'
import { download, useLoad } from '../load'
import DataTable from '../parts/DataTable.vue'
import Meter from '../parts/Meter.vue'
import SiteIcon from '../parts/SiteIcon.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import ComplianceIcon from '../parts/ComplianceIcon.vue'
import { labelOfCount, withWritten } from '../reconciliation'
import { nameOf } from '../tree'
import { translateServerText, translateValue } from '../words/node'
import { formatAge, toBeijingTime, formatBytes, formatCount } from '../words/format'
import { localizedWording } from '../words/wording'
import Receivers from './sites/Receivers.vue'
import Availability from './system/Availability.vue'
import Backups from './system/Backups.vue'
import StorageNodes from './system/StorageNodes.vue'

/**
 * The system page: the nodes of this site, their storage, queues, certificates and backups, and the health checks of
 * the node that serves the console. A check's state is `met`, `missing` (failed) or `unknown`.
 *
 * The `doctor` response supplies the health checks (`findings`), nodes, modules, storage, certificates and backups. The
 * ledger is the site's store of records, and `reconciliation` counts the records on their way to the parent.
 * `status.share` lists the systems of other departments to which the node forwards data.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad(
  async (o) => {
    const [status, doctor, reconciliation] = await Promise.all([
      unwrap(client.GET('/api/v1/status', { ...o })),
      unwrap(client.GET('/api/v1/doctor', { ...o })),
      unwrap(client.GET('/api/v1/ledger/balance', { ...o })),
    ])
    return { status, reconciliation, ...doctor }
  },
  { every: 5000 },
)
const sum = (values: number[]) => values.reduce((a, b) => a + b, 0)
const daysTo = (at: string) => Math.floor((Date.parse(at) - serverTime()) / 86_400_000)
const formatLifetime = (days: number) =>
  days < 730 ? t('system.days', { n: days }) : t('system.years', { n: Math.round(days / 365) })
const diskSizeOf = (v: Schemas['Vitals']) => v.disk_used_bytes + v.disk_free_bytes
/**
 * Returns the CPU, memory and disk usage, in that order. `Vitals` are the measurements that a node reports. They also
 * hold its clock's offset from this node's (`offset_ns`), and when its `certificate` expires.
 */
const usagePercentagesOf = (v: Schemas['Vitals']) => [v.cpu, v.memory, (100 * v.disk_used_bytes) / (diskSizeOf(v) || 1)]

const diskColumnIndex = 2
const certificateWarningDays = 14

const nodes = computed(
  () =>
    data.value?.status.cluster.nodes.map((n) => ({ ...n, vitals: data.value!.nodes.find((v) => v.node === n.name) })) ??
    [],
)
function availabilityKeyOf(total: number, alive: number) {
  if (total === 1) return 'system.single_node'
  return alive === total ? 'system.all_online' : 'system.some_online'
}
/** `spare` is the number of voters that can fail before the site loses its quorum. */
function quorumKeyOf(spare: number) {
  if (spare > 0) return 'system.fault_tolerance'
  return spare < 0 ? 'system.no_quorum' : 'system.no_redundancy'
}
const clusterSummary = computed(() => {
  const voters = nodes.value.filter((n) => n.voter)
  const quorum = Math.floor(voters.length / 2) + 1
  const spare = voters.filter((n) => n.alive).length - quorum
  const total = nodes.value.length
  const alive = nodes.value.filter((n) => n.alive).length
  return t(availabilityKeyOf(total, alive), { n: total, on: alive }) + t(quorumKeyOf(spare), { spare })
})
/** The results of the health checks, the failed ones first. */
const findings = computed(() =>
  ['missing', 'unknown', 'met'].flatMap((state) => data.value?.findings.filter((f) => f.state === state) ?? []),
)
const failedChecks = computed(() => findings.value.filter((f) => f.state === 'missing'))
/** The colour of the i-th kind of storage. Each is lighter than the one before. */
const shade = (i: number) => `color-mix(in srgb, var(--low) ${100 - 19 * i}%, var(--surface))`

/** The node's queues. `counts` holds the pending, delivered and dropped (`shed`) records, in that order. */
const queues = computed(() => {
  if (!data.value) return []
  const { pipeline, events, parent } = data.value.status
  // A stream is the sequence of records of one class from one site. The API lists the streams in `lanes`.
  const streams = parent ? data.value.reconciliation.lanes.map(withWritten) : []
  const queuesToParent = [...new Set(streams.map((stream) => stream.class))].map((recordClass) => {
    const classStreams = streams.filter((stream) => stream.class === recordClass)
    return {
      content: translateValue('class', recordClass),
      destination: t('system.parent', { site: nameOf(parent!.site) }),
      counts: (['pending', 'delivered', 'shed'] as const).map((k) => sum(classStreams.map((stream) => stream[k]))),
    }
  })
  return [
    {
      content: t('system.local_alerts'),
      destination: t('system.storage_kind.ledger'),
      // `spooled` records wait on disk while the site has no quorum.
      counts: [pipeline.queued + pipeline.spooled, pipeline.committed, pipeline.shed],
    },
    ...queuesToParent,
    ...events.classes.map((c) => ({
      content: translateValue('system.events', c.class),
      destination: t('system.storage_kind.store'),
      // The store rejected the `refused` events. The `missed` ones were lost through disk damage before they got there.
      counts: [c.waiting, c.stored, c.refused + c.missed],
    })),
  ]
})
const droppedCountIndex = 2

const downloadDiagnostics = () =>
  download(
    `doctor-${data.value!.status.site}-${data.value!.status.node}.json`,
    new Blob([JSON.stringify(data.value, null, 2)]),
  )
const nodeColumns = computed(() => [
  ...['node', 'cpu', 'memory', 'disk'].map((h) => t(`system.${h}`)),
  ...['offset', 'certificate'].map((h) => ({ label: t(`system.${h}`), number: true })),
])
const storageColumns = computed(() => [
  { label: t('system.kind'), span: 2 },
  { label: t('system.takes'), number: true },
])
const queueColumns = computed(() => [
  ...['what', 'to'].map((h) => t(`system.${h}`)),
  ...['pending', labelOfCount('delivered', data.value?.reconciliation.one_way), 'shed'].map((h) => ({
    label: t(`system.${h}`),
    number: true,
  })),
])
</script>

<template>
  <SplitView :side="t('system.doctor')">
    <Tabs>
      <button v-if="data" class="button small" @click="downloadDiagnostics">
        <FileDown class="icon" aria-hidden="true" />
        {{ t('system.diagnostics') }}
      </button>
    </Tabs>
    <ErrorMessage :text="error" />
    <template v-if="data">
      <ContentSection>
        <div class="sentence">
          <SiteIcon :nodes="nodes.length" :size="48" :state="data.status.read_only ? 'offline' : 'well'" />
          <div>
            <h2 class="title">{{ clusterSummary }}</h2>
            <p v-if="data.status.read_only" class="bad">
              {{ t('system.readonly', { why: translateServerText(data.status.read_only) }) }}
            </p>
            <p v-else class="second">
              {{ t('system.uptime', { node: data.status.node, span: formatAge(data.status.started) }) }}
              <b v-if="failedChecks.length" class="warn">
                {{
                  t('system.faults', {
                    names: failedChecks.map((f) => localizedWording(f.title)).join(t('word.comma')),
                  })
                }}
              </b>
            </p>
          </div>
        </div>
        <DataTable v-slot="{ row: n }" :columns="nodeColumns" :rows="nodes" row-key="name">
          <td>
            <span class="inline">
              <b>{{ n.name }}</b>
              <span v-if="n.leader" class="tag">{{ t('system.leader') }}</span>
              <span class="note">{{ n.addr }}</span>
            </span>
          </td>
          <template v-if="n.vitals">
            <td v-for="(percent, i) in usagePercentagesOf(n.vitals)" :key="i">
              <span class="inline">
                <span class="share">{{ percent.toFixed(0) }}%</span>
                <Meter :fraction="percent / 100" :tone="percent < 90 ? 'low' : 'medium'" />
                <span v-if="i === diskColumnIndex" class="note">
                  {{ formatBytes(n.vitals.disk_used_bytes) }} / {{ formatBytes(diskSizeOf(n.vitals)) }}
                </span>
              </span>
            </td>
            <td class="number second">
              {{ n.name === data.status.node ? '—' : `${(n.vitals.offset_ns / 1e6).toFixed(1)} ms` }}
            </td>
            <td class="number" :class="daysTo(n.vitals.certificate) < certificateWarningDays ? 'warn' : 'second'">
              {{ t('system.days', { n: daysTo(n.vitals.certificate) }) }}
            </td>
          </template>
          <td v-else colspan="5" class="bad">{{ t('system.not_responding') }}</td>
        </DataTable>
      </ContentSection>
      <ContentSection v-if="data.modules" class="dense" :title="t('manager_view.modules')" :note="data.status.node">
        <DataTable v-slot="{ row: m }" :rows="data.modules" row-key="id">
          <td>
            <span class="inline">
              <ComplianceIcon :state="m.state" />
              {{ localizedWording(m.title) }}
            </span>
          </td>
          <td class="note module" :class="{ bad: m.state === 'missing' }" :title="localizedWording(m.advice)">
            {{ localizedWording(m.evidence) }}
          </td>
        </DataTable>
      </ContentSection>
      <ContentSection
        class="dense"
        :title="t('system.storage')"
        :note="
          t('system.storage_total', {
            node: data.status.node,
            size: formatBytes(sum(data.storage.map((s) => s.bytes))),
          })
        "
      >
        <template #end>
          <RouterLink to="/sensors?view=stores">{{ t('retention.title') }}</RouterLink>
        </template>
        <p class="stack" aria-hidden="true">
          <i v-for="(s, i) in data.storage" :key="s.kind" :style="{ flexGrow: s.bytes, background: shade(i) }" />
        </p>
        <DataTable v-slot="{ row: s, index: i }" :columns="storageColumns" :rows="data.storage" row-key="kind">
          <td>
            <span class="inline">
              <i class="key" :style="{ background: shade(i) }" />
              {{ t(`system.storage_kind.${s.kind}`) }}
            </span>
          </td>
          <td class="note">{{ t(`system.storage_contents.${s.kind}`) }}</td>
          <td class="number">{{ formatBytes(s.bytes) }}</td>
        </DataTable>
      </ContentSection>
      <StorageNodes />
      <Availability />
      <ContentSection class="dense" :title="t('system.queues')" :note="t('system.queues_help')">
        <DataTable
          v-slot="{ row: q }"
          :columns="queueColumns"
          :rows="queues"
          :row-key="(q) => q.content + q.destination"
        >
          <td>{{ q.content }}</td>
          <td class="second">{{ q.destination }}</td>
          <td
            v-for="(n, i) in q.counts"
            :key="i"
            class="number"
            :class="{ second: !n, bad: n && i === droppedCountIndex }"
          >
            {{ formatCount(n) }}
          </td>
        </DataTable>
      </ContentSection>
      <Receivers :receivers="data.status.share" />
    </template>
    <template v-if="data" #side>
      <Backups :backups="data.backups" :events-missing="data.status.events.backup_missing" @made="reload" />
      <ContentSection
        :title="t('system.doctor')"
        :note="t('system.version', { v: [...new Set(data.nodes.map((n) => n.version))].join(' / ') })"
      >
        <ul class="findings">
          <li v-for="f in findings" :key="f.id" :class="f.state">
            <ComplianceIcon :state="f.state" />
            <span class="name">{{ localizedWording(f.title) }}</span>
            <span
              class="note found"
              :class="{ bad: f.state === 'missing', clip: f.state === 'met' }"
              :title="localizedWording(f.evidence)"
            >
              {{ localizedWording(f.evidence) }}
            </span>
            <p v-if="f.state !== 'met'" class="note">{{ localizedWording(f.advice) }}</p>
          </li>
        </ul>
      </ContentSection>
      <ContentSection :title="t('system.certificates')">
        <p v-for="c in data.certificates" :key="c.kind" class="expiry">
          {{ t(`system.certificate_kind.${c.kind}`) }}
          <span class="second">{{ toBeijingTime(c.until).slice(0, 10) }}</span>
          <span class="number" :class="daysTo(c.until) < certificateWarningDays ? 'warn' : 'second'">
            {{ formatLifetime(daysTo(c.until)) }}
          </span>
        </p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped>
.module {
  white-space: normal;
}
.sentence {
  display: flex;
  align-items: center;
  gap: 16px;
  padding: 2px 0;
}
.sentence svg {
  flex: none;
}
.share {
  width: 36px;
}
.meter {
  width: 72px;
}
.dense td {
  height: 29px;
}
.stack {
  display: flex;
  gap: 2px;
  height: 10px;
}
i {
  border-radius: 2px;
}
.key {
  width: 9px;
  height: 9px;
}
.findings li {
  display: grid;
  grid-template-columns: 16px max-content minmax(0, 1fr);
  gap: 0 6px;
  padding: 3px 0;
}
.findings svg,
.found {
  margin-top: 2px;
}
.met .found {
  text-align: right;
}
.findings p,
li:not(.met) .found {
  grid-column: 2 / -1;
}
.findings li:not(.met) {
  padding-bottom: 10px;
}
.missing .name {
  font-weight: 600;
}
.expiry {
  display: grid;
  grid-template-columns: 1fr auto 88px;
}
</style>
