<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { placeOf } from '../../tree'
import { translateServerText } from '../../words/node'
import { repairPolicies } from './policy'

/**
 * Asks every node which policies it runs, and lists the differences from the issued policies. Each difference has a
 * `finding`:
 * - "untrue": the node runs something other than it has reported.
 * - "behind": the node lacks the current version.
 * - "stray": the node runs a policy that is not meant for it.
 * - "unknown": the node did not answer.
 */
const { t } = useI18n()
const { data: drift, error } = useLoad((o) => unwrap(client.GET('/api/v1/policy-drift', { ...o })), { every: 15_000 })
const driftedSites = computed(() => [
  ...new Set(drift.value?.findings.filter((f) => f.finding !== 'unknown').map((f) => f.site)),
])
const { run, busy, error: repairError } = useAction()
const columns = computed(() => [t('policies.site'), t('policies.name'), t('policies.state'), t('rollout.reason')])
</script>

<template>
  <ContentSection
    class="drift"
    :title="t('rollout.drift')"
    :note="
      drift ? t('rollout.drift_summary', { nodes: drift.nodes, n: drift.findings.length }) : t('rollout.querying_nodes')
    "
  >
    <template #end>
      <button
        v-if="driftedSites.length && hasRight('issue')"
        class="button small"
        :disabled="busy"
        @click="run(() => repairPolicies(driftedSites))"
      >
        {{ t('rollout.retry') }}
      </button>
    </template>
    <ErrorMessage :text="error || repairError" />
    <DataTable v-if="drift?.findings.length" v-slot="{ row: f }" :columns :rows="drift.findings">
      <td>{{ placeOf(f.site) }} {{ f.node }}</td>
      <td>{{ f.document }}</td>
      <td :class="{ bad: ['untrue', 'stray'].includes(f.finding) }">{{ t(`rollout.drift_finding.${f.finding}`) }}</td>
      <td class="second detail">{{ translateServerText(f.detail) }}</td>
    </DataTable>
  </ContentSection>
</template>

<style scoped>
.drift {
  border-bottom: 1px solid var(--line);
}
.detail {
  width: 50%;
  white-space: normal;
}
</style>
