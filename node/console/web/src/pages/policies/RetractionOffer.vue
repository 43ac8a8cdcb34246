<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { tree } from '../../tree'
import { policyParams, type Policy } from './policy'

/** Offers to retract the verdicts on hosts that rest only on rules which the last change of a policy has withdrawn. */
const { policy } = defineProps<{ policy: Pick<Policy, 'issuer' | 'kind' | 'name'> & { version?: number } }>()
const { t } = useI18n()
const route = '/api/v1/policies/{kind}/{name}/retraction'
const kindsWithRules = ['ruleset', 'sigma', 'scenario', 'indicators', 'overrides', 'builtin']
const hasOwnRules = () => kindsWithRules.includes(policy.kind) && policy.issuer === tree.root?.site
const { data: found, reload } = useLoad(
  async (o) =>
    hasOwnRules() ? unwrap(client.GET(route, { ...o, params: { path: policyParams(policy).path } })) : undefined,
  { watch: () => [hasOwnRules(), policy.kind, policy.name, policy.version] },
)
const isConfirming = ref(false)
const { run, busy, error } = useAction()

async function retract() {
  const body = { version: found.value?.version }
  const result = await unwrap(client.POST(route, { params: { path: policyParams(policy).path }, body }))
  toast(t(result.hosts ? 'rollout.retraction.partly_done' : 'rollout.retraction.done', result))
  isConfirming.value = false
  await reload()
}
</script>

<template>
  <div v-if="found?.hosts" class="inline retraction">
    <span class="warn">{{ t('rollout.retraction.offer', found) }}</span>
    <button v-if="hasRight('triage')" class="button small" @click="isConfirming = true">
      {{ t('rollout.retraction.button') }}…
    </button>
    <span v-else class="note">{{ t('rollout.retraction.needs_right') }}</span>
    <ConfirmDialog
      v-if="isConfirming"
      :title="t('rollout.retraction.button')"
      :consequences="[t('rollout.retraction.effect', found), t('rollout.retraction.kept', found)]"
      :confirm-label="t('rollout.retraction.button')"
      :ready="!busy"
      :error="error"
      @confirmed="run(retract)"
      @cancel="isConfirming = false"
    >
      <p v-for="title in found.rules" :key="title" class="second">{{ title }}</p>
    </ConfirmDialog>
  </div>
</template>

<style scoped>
.retraction {
  flex-wrap: wrap;
  margin-block: 8px;
}
</style>
