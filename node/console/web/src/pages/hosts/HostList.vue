<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { useSelectedRow, useOffset } from '../../list'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatMinute } from '../../words/time'
import Pager from '../dispatch/Pager.vue'
import { scoreTone, stateTone } from './hosts'
import ScoreTrend from './ScoreTrend.vue'

/**
 * The hosts of this site, the worst score first. A row counts the host's findings:
 * - `lacks`: missing updates.
 * - `in_use`: missing updates for a vulnerability in a running program.
 * - `failed`: failed baseline checks.
 * - `changed`: file changes that nobody has accepted.
 */
const { t } = useI18n()
const states = Object.keys(stateTone) as Schemas['FleetRow']['state'][]
const state = useEnumParam('state', ['', ...states])
const [text, missingUpdate, failedCheck] = [useParam('q'), useParam('lacks'), useParam('fails')]
const pageSize = 100
const offset = useOffset(() => [state.value, text.value, missingUpdate.value, failedCheck.value])
const query = () => ({
  q: text.value,
  state: state.value,
  lacks: missingUpdate.value,
  fails: failedCheck.value,
  offset: offset.value,
  limit: pageSize,
})
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/hosts', { ...o, params: { query: query() } })), {
  every: 2000,
  watch: query,
})
const host = useSelectedRow('host', () => data.value?.rows?.map((h) => h.name))
const otherFindings = (h: Schemas['FleetRow']) =>
  (['failed', 'changed'] as const).filter((k) => h[k]).map((k) => t(`hosts.finding_count.${k}`, { n: h[k] }))
const columns = computed(() => [
  t('hosts.column.host'),
  { label: t('hosts.column.system'), width: '28%' },
  { label: t('hosts.column.score'), width: '60px' },
  { label: t('hosts.column.trend'), width: '120px' },
  t('hosts.column.findings'),
  { label: t('hosts.column.state'), width: '120px' },
])
</script>

<template>
  <div class="bar">
    <slot />
    <button v-if="missingUpdate || failedCheck" class="button small" @click="missingUpdate = failedCheck = ''">
      {{ failedCheck ? t('hosts.only_failing', { check: failedCheck }) : t('hosts.only_missing_update') }}
      <X class="icon" aria-hidden="true" />
    </button>
    <input
      v-model.lazy="text"
      class="push"
      type="search"
      maxlength="100"
      :aria-label="t('hosts.find')"
      :placeholder="t('hosts.find')"
    />
    <select v-model="state" :aria-label="t('hosts.column.state')">
      <option value="">{{ t('hosts.any_state') }}</option>
      <option v-for="s in states" :key="s" :value="s">{{ t(`hosts.state.${s}`) }}</option>
    </select>
  </div>
  <ErrorMessage :text="error" />
  <DataTable
    v-if="data?.total"
    v-model="host"
    v-slot="{ row: h }"
    class="list"
    :columns
    :rows="data.rows"
    row-key="name"
  >
    <td>
      <button>{{ h.name }}</button>
      <p v-if="h.clones" class="note bad">{{ t('hosts.clones', { addresses: h.clones.join(', ') }) }}</p>
      <p v-else class="note">{{ h.address }}</p>
    </td>
    <td>
      {{ h.os }}
      <p class="note">{{ h.group }}</p>
    </td>
    <td>
      <b v-if="h.scored" :class="scoreTone(h.score)">{{ h.score }}</b>
    </td>
    <td><ScoreTrend v-if="h.scored && h.trend" :points="h.trend" small /></td>
    <td>
      <b v-if="h.in_use" class="bad">{{ t('hosts.finding_count.in_use', { n: h.in_use }) }}</b>
      <span v-else-if="h.lacks">{{ t('hosts.finding_count.lacks', { n: h.lacks }) }}</span>
      <p class="note">{{ otherFindings(h).join(' · ') }}</p>
    </td>
    <td>
      <span :class="stateTone[h.state]">{{ t(`hosts.state.${h.state}`) }}</span>
      <p v-if="h.seen" class="note">{{ formatMinute(h.seen) }}</p>
    </td>
  </DataTable>
  <EmptyState v-else-if="data && (text || state || missingUpdate || failedCheck)" :title="t('hosts.no_match')" />
  <EmptyState v-else-if="data" :title="t('hosts.none')" :help="t('hosts.none_help')" manual="hosts" />
  <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
</template>

<style scoped src="../dispatch/dispatch.css"></style>
