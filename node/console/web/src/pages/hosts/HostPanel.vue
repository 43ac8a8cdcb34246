<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { translateValue } from '../../words/node'
import { formatCount } from '../../words/format'
import { formatDateTime, formatMinute } from '../../words/time'
import { translateServerText } from '../../words/server-text'
import { localized } from '../dispatch/dispatch'
import HostActions from './HostActions.vue'
import { severityLevel, formatPorts, stateTone } from './hosts'
import ScoreTrend from './ScoreTrend.vue'

/**
 * The side panel of one host that runs an agent: its state, its actions, and every input of its security score. `fleet`
 * holds the settings of all agents: `pace_ns` is their reporting interval, and `events` is true if this node accepts
 * their events. The actions are shown only to a user with the right "issue", which is the right to issue policies.
 */
const props = defineProps<{ name: string; fleet: Schemas['FleetOverview'] }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const params = { path: { host: props.name } }
/**
 * The less evident fields of `host`:
 * - `revoked`, `trouble`: why the host was revoked, or why it could not be isolated.
 * - `costs`: the points that the score lost, by cause.
 * - `missing`: the updates that it lacks, each from version `has` to version `to`. With `restart`, the update is
 * installed but the old code still runs. `fixes` lists the IDs of the vulnerabilities that it fixes.
 * - `checks`: the results of the baseline checks. `mend` is the line or command that fixes a failure.
 * The state "absent" means that the check does not apply.
 * - `changes`: the changes to watched files, newest first. `changed` counts those that await acceptance.
 * - `agent.hears`: how the agent observes processes and connections.
 * - `agent.allows`: the actions that the host's owner permits.
 * - `agent.dropped`: the number of events that did not fit into the agent's buffer.
 * - `from`: the address that the site sees. Behind NAT, it differs from the host's own `address`.
 * - `key_until`: when the agent's key expires. The key is renewed automatically.
 */
const {
  data: host,
  error,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/hosts/{host}', { ...o, params })), { every: 2000 })
const hasAgent = computed(() => host.value?.state !== 'agentless')
const checksInState = (state: string) =>
  (host.value?.checks ?? [])
    .filter((c) => c.state === state)
    .sort((a, b) => severityLevel(a.severity) - severityLevel(b.severity))
const showAllChanges = ref(false)
const shownChanges = computed(() => host.value?.changes?.slice(0, showAllChanges.value ? undefined : 8) ?? [])
/**
 * The file changes that a user has accepted. A change that a package update explains needs no acceptance. Of the other
 * changes, the newest `host.changed` still await it.
 */
const acceptedChanges = computed(() => {
  const unexplained = host.value?.changes?.filter((c) => !c.package) ?? []
  return unexplained.slice(host.value?.changed)
})
const softwareFilter = ref('')
// Without a search text, the two lists are short: the programs that listen on a port, and the host's libraries.
const programs = computed(() =>
  host.value?.inventory?.programs?.filter((p) =>
    softwareFilter.value ? p.path.includes(softwareFilter.value) : p.ports,
  ),
)
const packages = computed(() =>
  softwareFilter.value
    ? host.value?.inventory?.packages?.filter((p) => p.name.includes(softwareFilter.value))
    : host.value?.libraries,
)
/** Formats an update as "name old → new". If only a restart is missing, the old version is left out. */
function formatUpdate(update: { name?: string; restart?: boolean; has?: string; to?: string }) {
  const oldVersion = update.restart ? '' : `${update.has ?? ''} →`
  return `${update.name ?? ''} ${oldVersion} ${update.to ?? ''}`
}
const { run, error: actionError } = useAction()
/** `counted` is the total number of changes when the host was loaded. It tells the node which changes the user saw. */
const acceptChanges = (counted: number) =>
  run(() => unwrap(client.POST('/api/v1/hosts/{host}/accept', { params, body: { counted } })).then(reload))
</script>

<template>
  <ContentSection>
    <p class="spread second">
      {{ [host?.address, host?.os].filter(Boolean).join(' · ') }}
      <CloseButton @click="emit('close')" />
    </p>
    <h2 class="title">{{ name }}</h2>
    <ErrorMessage :text="error" />
    <template v-if="host">
      <p role="status">
        <b :class="stateTone[host.state]">{{ t(`hosts.state.${host.state}`) }}</b>
        {{ host.revoked || host.trouble }}
        <span v-if="host.isolation" class="second">
          {{ t('hosts.until', { at: formatDateTime(host.isolation.until), reason: host.isolation.reason }) }}
        </span>
      </p>
      <p v-if="host.isolated_until" class="note">
        {{ t('hosts.held_until', { at: formatDateTime(host.isolated_until) }) }}
      </p>
      <p v-if="host.forgotten" class="warn">{{ t('hosts.forgotten') }}</p>
      <p v-if="host.clones" class="bad">{{ t('hosts.clones', { addresses: host.clones.join(', ') }) }}</p>
      <p v-if="host.isolation?.allow" class="note">{{ t('hosts.allow') }} {{ host.isolation.allow.join(', ') }}</p>
      <p v-for="subject in host.unknown" :key="subject" class="note">{{ t(`hosts.unknown.${subject}`) }}</p>
      <HostActions
        v-if="hasRight('issue') && hasAgent"
        :host="host"
        :interval-seconds="Math.round(fleet.pace_ns / 1e9)"
        @changed="reload"
        @removed="emit('close')"
      />
    </template>
  </ContentSection>
  <template v-if="host">
    <ContentSection v-if="host.scored" :title="`${t('hosts.column.score')} ${host.score}`">
      <p v-if="!hasAgent" class="note">
        {{ t('hosts.agentless_breakdown', { threats: 0, ...host.costs }) }}
      </p>
      <template v-else>
        <p class="note">{{ t('hosts.score_breakdown', { ...host.costs }) }}</p>
        <ScoreTrend :points="host.trend" />
      </template>
    </ContentSection>
    <ContentSection v-if="host.missing" class="missing" :title="t('hosts.missing')">
      <div v-for="m in host.missing" :key="m.update" class="item">
        <SeverityIcon :severity="severityLevel(m.severity)" />
        <div>
          <RouterLink :to="{ query: { view: 'updates' } }">
            {{ formatUpdate(m) }}
          </RouterLink>
          <p class="note">{{ m.note }} {{ m.fixes?.join(' ') }}</p>
          <p v-if="m.programs" class="bad">
            {{ t(m.restart ? 'hosts.restart' : 'hosts.in_use', { programs: m.programs.join(', ') }) }}
            {{ formatPorts(m.ports) }}
          </p>
        </div>
      </div>
    </ContentSection>
    <ContentSection
      v-if="host.checks"
      :title="t('hosts.view.baseline')"
      :note="
        t('hosts.check_summary', { passed: checksInState('passed').length, absent: checksInState('absent').length })
      "
    >
      <div v-for="c in [...checksInState('failed'), ...checksInState('unreadable')]" :key="c.id" class="item">
        <SeverityIcon :severity="severityLevel(c.severity)" />
        <div>
          {{ t(`hosts.check.${c.state}`, { title: localized(c.title) }) }}
          <p class="note mono">{{ translateServerText(c.found) }}</p>
          <p v-if="c.mend" class="note mono">→ {{ c.mend }}</p>
        </div>
      </div>
    </ContentSection>
    <ContentSection
      v-if="hasAgent"
      :title="t('hosts.files')"
      :note="t('hosts.watched', { n: formatCount(host.agent.watched) })"
    >
      <template v-if="host.changed && hasRight('triage')" #end>
        <button class="button small" @click="acceptChanges(host.counted)">
          {{ t('hosts.accept', { n: host.changed }) }}
        </button>
      </template>
      <ErrorMessage :text="actionError" />
      <p v-if="host.agent.unwatched" class="warn">
        {{ t('hosts.unmonitored_files', { n: formatCount(host.agent.unwatched) }) }}
      </p>
      <details v-for="c in shownChanges" :key="c.path + c.at">
        <summary>
          {{ c.path }}
          <span class="note">
            {{ formatMinute(c.at) }} ·
            {{ c.package ? t('hosts.by_package', { name: c.package }) : translateValue('hosts.change', c.what) }}
          </span>
          <span v-if="acceptedChanges.includes(c)" class="note">{{ ' · ' + t('hosts.change_acknowledged') }}</span>
        </summary>
        <p class="note mono">{{ c.before }} → {{ c.after }}</p>
      </details>
      <p v-if="shownChanges.length < (host.changes?.length ?? 0)">
        <button class="link" @click="showAllChanges = true">{{ t('hosts.all_changes') }}</button>
      </p>
    </ContentSection>
    <ContentSection
      v-if="host.inventory"
      :title="t('hosts.software')"
      :note="t('hosts.packages', { n: formatCount(host.inventory.packages?.length) })"
    >
      <input
        v-model.trim="softwareFilter"
        type="search"
        :aria-label="t('hosts.find_software')"
        :placeholder="t('hosts.find_software')"
      />
      <p v-for="p in programs" :key="p.path" class="spread">
        {{ p.path }}
        <span class="second">{{ formatPorts(p.ports) }}</span>
      </p>
      <p v-for="(p, i) in packages" :key="i" class="spread">
        {{ p.name }}
        <span class="second">{{ p.version }}</span>
      </p>
    </ContentSection>
    <ContentSection v-if="hasAgent" :title="t('hosts.agent')" :note="host.agent.version">
      <template #end>
        <RouterLink :to="{ path: '/search', query: { in: 'logs', q: `host.name=${JSON.stringify(host.name)}` } }">
          {{ t('hosts.events') }}
        </RouterLink>
      </template>
      <dl>
        <dt>{{ t('hosts.owner_allows') }}</dt>
        <dd>{{ host.agent.allows?.map((a) => translateValue('hosts.kind', a)).join(' · ') ?? '–' }}</dd>
        <dt>{{ t('hosts.process_monitoring') }}</dt>
        <dd>{{ translateValue('hosts.monitoring_method', host.agent.hears || 'off') }}</dd>
        <dt>{{ t('hosts.source_address') }}</dt>
        <dd>{{ host.from }}</dd>
        <dt>{{ t('hosts.key_until') }}</dt>
        <dd>{{ formatDateTime(host.key_until) }}</dd>
      </dl>
      <p v-if="!fleet.events" class="note">{{ t('hosts.no_events') }}</p>
      <p v-if="host.agent.dropped" class="warn">{{ t('hosts.dropped', { n: formatCount(host.agent.dropped) }) }}</p>
      <p v-for="f in host.agent.faults" :key="f" class="warn">{{ f }}</p>
    </ContentSection>
  </template>
</template>

<style scoped>
.item {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 12px;
  align-items: baseline;
}
summary {
  min-height: 24px;
  cursor: pointer;
}
</style>
