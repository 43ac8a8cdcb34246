<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { formatCount } from '../../words/format'
import AffectedAssets from './AffectedAssets.vue'
import { policyParams, type Policy } from './policy'

/** Confirms the rollback of a policy. The content of the earlier version `to` is issued again as a new version. */
const props = defineProps<{ policy: Policy; to: number }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const { path, query } = policyParams(props.policy)
const [from, to] = [props.policy.version, props.to] // fixed when the dialog opens, even if a version is issued meanwhile
const { data: changes, error: loadError } = useLoad((o) =>
  unwrap(
    client.GET('/api/v1/policies/{kind}/{name}/changes', { ...o, params: { path, query: { ...query, from, to } } }),
  ),
)
const consequences = computed(
  () =>
    changes.value && [
      t('policies.revert_effect', { to, next: from + 1 }),
      t('policies.change_summary', { ...changes.value, n: formatCount(changes.value.entries_after) }),
    ],
)
// Two effects need a confirmation of their own: the policy shrinks by half or more (`shrinks`), or it would block the
// site's own networks or assets (`covers`).
const shrinkConfirmed = ref(false)
const cutOffConfirmed = ref(false)
const { run, busy, error } = useAction()
const ready = computed(() => {
  if (!changes.value || busy.value) return false
  const { shrinks, covers } = changes.value
  return (!shrinks || shrinkConfirmed.value) && (!covers || cutOffConfirmed.value)
})

async function rollback() {
  const p = await unwrap(
    client.POST('/api/v1/policies/{kind}/{name}/rollback', {
      params: { path },
      body: { to, replaces: from, shrink: shrinkConfirmed.value },
    }),
  )
  toast(t('policies.issue_done', { n: p.version }))
  emit('done')
}
</script>

<template>
  <ConfirmDialog
    danger
    :title="t('policies.confirm_revert', { to })"
    :consequences="consequences"
    :confirm-label="t('policies.revert', { to })"
    :ready="ready"
    :error="error || loadError"
    @confirmed="run(rollback)"
    @cancel="emit('done')"
  >
    <AffectedAssets v-if="changes?.covers" v-model="cutOffConfirmed" :covers="changes.covers" act="block" />
    <label v-if="changes?.shrinks" class="inline bad">
      <input v-model="shrinkConfirmed" type="checkbox" />
      {{ t('policies.confirm_shrink', changes) }}
    </label>
  </ConfirmDialog>
</template>
