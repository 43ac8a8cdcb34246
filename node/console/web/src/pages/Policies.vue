<script setup lang="ts">
import { Plus, Search } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { useLoad } from '../load'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import Meter from '../parts/Meter.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf, tree } from '../tree'
import { formatBytes, formatTime, formatNames } from '../words/format'
import PolicyStateIcon from './policies/PolicyStateIcon.vue'
import Drift from './policies/Drift.vue'
import IssuePolicyDialog from './policies/IssuePolicyDialog.vue'
import { policyLink, policyLabel, noticeOf, policyStates, describeTerms, type Policy } from './policies/policy'

/**
 * Lists the policies (such as rule sets) that this site has issued or has received from the sites above. The link to
 * the built-in detections is highlighted while they are 'offered', that is, available but not yet switched on.
 *
 * In a row, `noticeOf` flags a policy that is held at one version, is withdrawn or has a rollout. A policy's `terms`
 * are the conditions under which it is in force, such as site tiers, labels and dates.
 */
const { t } = useI18n()
const { data: policies, error } = useLoad((o) => unwrap(client.GET('/api/v1/policies', { ...o })), { every: 3000 })
/** Set while the drift panel is open, which lists where the policies that nodes run differ from those issued. */
const drift = useParam('drift')
const issuing = ref(false)
// A policy's `sites` counts its target sites by state, such as "applied" or "refused".
const wantedStateOf = (p: Policy) => (p.withdrawn ? 'ended' : 'applied')
const countAppliedSites = (p: Policy) => p.sites?.[wantedStateOf(p)] ?? 0
const countTargetSites = (p: Policy) => Object.values(p.sites ?? {}).reduce((a, b) => a + b, 0)
const laggingStatesOf = (p: Policy) => policyStates.filter((s) => s !== wantedStateOf(p) && p.sites?.[s])
const countFullyApplied = (list: Policy[]) => list.filter((p) => !p.withdrawn && !laggingStatesOf(p).length).length
const columns = computed(() => [
  ...['created', 'name', 'version', 'issuer', 'targets'].map((h) => t(`policies.${h}`)),
  { label: t('policies.size'), number: true },
  { label: t('policies.state'), number: true },
])
</script>

<template>
  <div class="page">
    <header>
      <h1 class="page-title">{{ t('policies.title') }}</h1>
      <p class="second">
        {{
          policies &&
          t('policies.summary', {
            n: policies.filter((p) => !p.withdrawn).length,
            whole: countFullyApplied(policies),
          })
        }}
      </p>
      <button class="button" :aria-expanded="!!drift" @click="drift = drift ? '' : '1'">
        {{ t('rollout.drift') }}
      </button>
      <RouterLink class="button" :class="{ main: tree.status?.detection.builtin === 'offered' }" to="/policies/builtin">
        {{ t('builtin.title') }}
      </RouterLink>
      <RouterLink class="button" to="/policies/devices">{{ t('device_alerts.title') }}</RouterLink>
      <RouterLink class="button" to="/policies/updates">{{ t('updates.title') }}</RouterLink>
      <RouterLink class="button" to="/policies/overrides">{{ t('overrides.title') }}</RouterLink>
      <RouterLink class="button" to="/policies/rules">
        <Search class="icon" aria-hidden="true" />
        {{ t('policies.find_rule') }}
      </RouterLink>
      <button v-if="hasRight('issue')" class="button main" @click="issuing = true">
        <Plus class="icon" aria-hidden="true" />
        {{ t('policies.create') }}…
      </button>
    </header>
    <ErrorMessage :text="error" />
    <Drift v-if="drift" />
    <EmptyState v-if="policies?.length === 0" :title="t('policies.none')" :help="t('policies.none_help')" />
    <DataTable
      v-else-if="policies"
      v-slot="{ row: p }"
      :columns
      :rows="policies"
      :row-key="(p) => `${p.issuer}/${p.kind}/${p.name}`"
      @pick="(p) => $router.push(policyLink(p))"
    >
      <td class="second">{{ formatTime(p.created) }}</td>
      <td>
        <RouterLink :to="policyLink(p)" @click.stop>{{ policyLabel(p) }}</RouterLink>
      </td>
      <td>
        v{{ p.version }}
        <span class="note" :class="noticeOf(p)?.tone">{{ noticeOf(p)?.text }}</span>
      </td>
      <td class="second">{{ nameOf(p.issuer) }}</td>
      <td class="second">
        {{ [formatNames(p.targets.map(nameOf)) || t('policies.everywhere'), ...describeTerms(p.terms)].join(' · ') }}
      </td>
      <td class="number second">{{ formatBytes(p.bytes) }}</td>
      <td>
        <span class="reach">
          <span v-for="s in laggingStatesOf(p)" :key="s" class="inline" :class="{ bad: s === 'refused' }">
            <PolicyStateIcon :state="s" />
            {{ t(`policies.site_state.${s}`) }} {{ p.sites?.[s] }}
          </span>
          <span v-if="p.withdrawn" class="second">{{ t('policies.site_state.ended') }}</span>
          <Meter v-else :fraction="countAppliedSites(p) / countTargetSites(p)" />
          {{ countAppliedSites(p) }} / {{ countTargetSites(p) }}
        </span>
      </td>
    </DataTable>
    <IssuePolicyDialog v-if="issuing" @done="issuing = false" />
  </div>
</template>

<style scoped>
.page {
  height: 100%;
  overflow: auto;
}
header {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 12px;
  padding: 12px 20px;
  border-bottom: 1px solid var(--line);
}
header p {
  flex: 1 1 10em;
}
.reach {
  display: flex;
  align-items: center;
  justify-content: end;
  gap: 14px;
}
.meter {
  width: 96px;
}
</style>
