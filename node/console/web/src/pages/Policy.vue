<script setup lang="ts">
import { ChevronRight, Download, Undo2 } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { download, useAction, useLoad } from '../load'
import Meter from '../parts/Meter.vue'
import SplitView from '../parts/SplitView.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { nameOf } from '../tree'
import { translateValue } from '../words/node'
import { formatBytes, formatTime, formatCount, formatLatency } from '../words/format'
import Changes from './policies/Changes.vue'
import RolloutGate from './policies/RolloutGate.vue'
import IssuePolicyDialog from './policies/IssuePolicyDialog.vue'
import LaggingSites from './policies/LaggingSites.vue'
import {
  fetchPolicyContent,
  policyLabel,
  mayChangePolicy,
  noticeOf,
  policyParams,
  statusOf,
  describeTerms,
  sitesInStates,
} from './policies/policy'
import SkippedHere from './policies/SkippedHere.vue'
import SiteStatusGrid from './policies/SiteStatusGrid.vue'
import RollbackDialog from './policies/RollbackDialog.vue'
import PolicyActions from './policies/PolicyActions.vue'
import RetractionOffer from './policies/RetractionOffer.vue'
import RolloutWaves from './policies/RolloutWaves.vue'

/**
 * Shows how one policy is distributed: the sites where it is in force, the sites where it is not and why, and its
 * changes. A policy is a versioned document, such as a rule set or a blocklist, that one site (the issuer) sends to the
 * sites below it.
 */
const { kind, name } = defineProps<{ kind: string; name: string }>()
const { t } = useI18n()
const { covers: isInScope } = useScope()
const issuer = useParam('issuer')
const comparedVersion = useParam('from')
const showsAllChanges = useParam('all')
const policyId = computed(() => ({ issuer: issuer.value, kind, name }))
const {
  data: status,
  error,
  reload,
} = useLoad((o) => statusOf(policyId.value, o), { every: 1000, watch: () => policyId.value })
const policy = computed(() => status.value?.policy)
/** The staged rollout of the current version, if it has one. Its `base` is the version that it replaces. */
const rollout = computed(() => {
  const latest = policy.value?.rollout
  return latest?.version === policy.value?.version ? latest : undefined
})
const maxCollapsedChanges = 12
const { data: changes, error: changesError } = useLoad(
  async (o) => {
    if (!policy.value) return undefined
    const { path, query } = policyParams(policy.value)
    const from = Number(comparedVersion.value) || rollout.value?.base
    return unwrap(
      client.GET('/api/v1/policies/{kind}/{name}/changes', {
        ...o,
        params: {
          path,
          query: { ...query, from, to: policy.value.version },
        },
      }),
    )
  },
  { watch: () => [policy.value?.created, comparedVersion.value] },
)

const sites = computed(() => status.value?.sites.filter((s) => isInScope(s.site)) ?? [])
/** The sites that have done what the issuer wants: applied the policy or, after its withdrawal, ended it. */
const compliantSites = computed(() => sitesInStates(sites.value, policy.value?.withdrawn ? 'ended' : 'applied'))
const progressText = computed(() =>
  t(policy.value?.withdrawn ? 'policies.ended_count' : 'policies.active_count', {
    n: compliantSites.value.length,
    all: sites.value.length,
  }),
)
const sitesByReceipt = computed(() =>
  sites.value.filter((s) => s.received).sort((a, b) => Date.parse(a.received!) - Date.parse(b.received!)),
)
/** Formats how long the policy took to reach the site at index `i` in the order of receipt; -1 is the slowest. */
function formatDeliveryTime(i: number) {
  const time = formatLatency(policy.value!.created, sitesByReceipt.value.at(i)?.received ?? '')
  return time ? t('policies.received_in', { time }) : '—'
}
/** The position, in the order of receipt, at which half of all sites have the policy. */
const medianSiteIndex = computed(() => Math.ceil(sites.value.length / 2) - 1)
/** A remark on the policy's state, for example that it is held, withdrawn or being rolled out. */
const stateRemark = computed(() => policy.value && noticeOf(policy.value))
/**
 * A rollback returns to the earlier version that the changes are compared with (`changes.from`). It is not offered if
 * the policy's last staged rollout was distributing that earlier version, because that rollout was then abandoned.
 */
const canRollBack = computed(() => {
  const earlierVersion = changes.value?.from
  return !!earlierVersion && earlierVersion !== policy.value?.rollout?.version
})

/** The conditions under which a policy was issued, each after a separator. */
const termsSuffix = computed(() =>
  (policy.value ? describeTerms(policy.value.terms) : []).map((term) => ` · ${term}`).join(''),
)

const openDialog = ref<'issue' | 'rollback'>()
function closeDialogAndReload() {
  openDialog.value = undefined
  void reload()
}
const { run, error: downloadError } = useAction()
const downloadPolicy = () =>
  run(async () => {
    const fileName = `${name}-v${policy.value!.version}.txt`
    return download(fileName, new Blob([await fetchPolicyContent(policyId.value)]))
  })
</script>

<template>
  <div class="page">
    <header>
      <p class="inline note">
        <RouterLink class="plain" to="/policies">{{ t('policies.title') }}</RouterLink>
        <ChevronRight class="icon" aria-hidden="true" />
        {{ translateValue('policies.kind', kind) }}
      </p>
      <div class="spread">
        <h1 class="title clip">
          {{ policyLabel(policyId) }} {{ policy && `v${policy.version}`
          }}{{ changes?.title && t('policies.title_suffix', changes) }}
        </h1>
        <div v-if="policy" class="inline">
          <button class="button" @click="downloadPolicy">
            <Download class="icon" aria-hidden="true" />
            {{ t('policies.download') }}
          </button>
          <button v-if="mayChangePolicy(policy)" class="button" @click="openDialog = 'issue'">
            {{ t('policies.issue') }}
          </button>
          <PolicyActions :policy="policy" @done="reload" />
          <button
            v-if="mayChangePolicy(policy) && changes && canRollBack"
            class="button bad"
            @click="openDialog = 'rollback'"
          >
            <Undo2 class="icon" aria-hidden="true" />
            {{ t('policies.revert', { to: changes.from }) }}…
          </button>
        </div>
      </div>
      <!-- `status.notice` warns that nodes hold versions of the policy that this site does not know. -->
      <ErrorMessage :text="error || downloadError || status?.notice || ''" />
      <template v-if="policy">
        <p class="second">
          {{ t('policies.issued', { by: nameOf(policy.issuer), at: formatTime(policy.created) }) }} ·
          {{ changes && t('policies.change_summary', { ...changes, n: formatCount(changes.entries_after) }) }}
          {{ termsSuffix }}
          <b v-if="stateRemark" class="notice" :class="stateRemark.tone">{{ stateRemark.text }}</b>
        </p>
        <p v-if="!policy.withdrawn && policy.tally && policy.tally.in_force < policy.tally.wanted" class="second">
          {{ t('rollout.tally', policy.tally) }}
        </p>
        <RetractionOffer :policy="policy" />
        <RolloutWaves v-if="rollout" :rollout="rollout" :sites="sites" />
        <p v-else class="spread progress">
          <b>{{ policy.targets.map(nameOf).join(t('word.comma')) || t('policies.everywhere') }}</b>
          <span role="status">{{ progressText }}</span>
        </p>
        <Meter v-if="!rollout" :fraction="compliantSites.length / sites.length" tone="accent" />
      </template>
    </header>
    <SplitView v-if="status && policy" :side="t('policies.not_active')" :width="360">
      <SiteStatusGrid :sites="sites" :nodes="status.nodes" />
      <SkippedHere v-if="policy.kind === 'blocklist'" :policy />
      <ContentSection
        :title="t('policies.changes')"
        :note="changes?.from ? `v${changes.from} → v${changes.to}` : t('policies.no_earlier_version')"
      >
        <template #end>
          <button
            v-if="changes && changes.changes.length > maxCollapsedChanges"
            class="link"
            @click="showsAllChanges = showsAllChanges ? '' : '1'"
          >
            {{ t(showsAllChanges ? 'word.less' : 'policies.all_changes') }}
          </button>
        </template>
        <ErrorMessage :text="changesError" />
        <Changes v-if="changes" :changes="changes" :limit="showsAllChanges ? Infinity : maxCollapsedChanges" />
      </ContentSection>
      <template #side>
        <LaggingSites :sites="sites" />
        <!-- The gate is the set of limits that each wave of sites must meet before the rollout continues. -->
        <RolloutGate v-if="policy.rollout" :policy="policy" :rollout="policy.rollout" />
        <ContentSection :title="t('policies.speed')">
          <dl>
            <dt>{{ t('policies.half') }}</dt>
            <dd>{{ formatDeliveryTime(medianSiteIndex) }}</dd>
            <dt>{{ t('policies.slowest') }}</dt>
            <dd>{{ nameOf(sitesByReceipt.at(-1)?.site ?? '') }} {{ formatDeliveryTime(-1) }}</dd>
            <dt>{{ t('policies.signature') }}</dt>
            <dd>{{ t('policies.signed', { by: nameOf(policy.issuer) }) }}</dd>
            <dt>SM3</dt>
            <dd class="mono" :title="policy.digest">{{ policy.digest.slice(0, 16) }}…</dd>
          </dl>
        </ContentSection>
        <ContentSection :title="t('policies.versions')">
          <p v-for="v in status.versions" :key="v.version" class="version">
            <b>v{{ v.version }}</b>
            <span class="second">{{ formatTime(v.created) }} · {{ formatBytes(v.bytes) }}</span>
            <span v-if="v.version === policy.version" class="note">{{ t('policies.current') }}</span>
            <span v-else-if="v.version === changes?.from" class="note">{{ t('policies.compared') }}</span>
            <button v-else class="link" @click="comparedVersion = String(v.version)">
              {{ t('policies.compare', v) }}
            </button>
          </p>
        </ContentSection>
      </template>
    </SplitView>
    <!-- With `after`, the dialog issues the next version of that policy. -->
    <IssuePolicyDialog v-if="openDialog === 'issue'" :after="policy" @done="closeDialogAndReload" />
    <RollbackDialog
      v-if="openDialog === 'rollback' && policy && changes"
      :policy="policy"
      :to="changes.from"
      @done="closeDialogAndReload"
    />
  </div>
</template>

<style scoped>
.page {
  display: grid;
  grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  height: 100%;
}
header {
  padding: 10px 20px 24px;
  border-bottom: 1px solid var(--line);
}
.notice {
  margin-left: 12px;
}
.progress {
  margin: 16px 0 6px;
}
header .meter {
  height: 6px;
}
.version {
  display: grid;
  grid-template-columns: 44px 1fr auto;
}
</style>
