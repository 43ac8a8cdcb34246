<script setup lang="ts">
import { Pause, Play } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { exceedsLimit, policyLabel, mayChangePolicy, policyParams, type Policy } from './policy'

type Verb = 'pause' | 'resume' | 'withdraw' | 'hold' | 'release'

/**
 * The action buttons for a policy. The site that issued the policy can pause or resume its rollout, and withdraw it. A
 * site below can hold the policy, which keeps that site on its current version, and can release the hold.
 */
const { policy } = defineProps<{ policy: Policy }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const verbs = computed(() => {
  const isIssuer = mayChangePolicy(policy)
  const state = policy.rollout?.state
  const offered: Record<Verb, boolean> = {
    withdraw: isIssuer,
    hold: !isIssuer && !policy.hold && policy.terms.binding !== 'mandatory',
    release: !!policy.hold,
    pause: isIssuer && state === 'running',
    resume: isIssuer && state === 'paused',
  }
  return hasRight('issue') && !policy.withdrawn ? (Object.keys(offered) as Verb[]).filter((v) => offered[v]) : []
})
/** Resuming needs confirmation only if one of the rollout's health measurements (`gate`) exceeds its limit. */
const needsConfirmation = (verb: Verb) =>
  verb === 'withdraw' || verb === 'hold' || (verb === 'resume' && policy.rollout?.gate.some(exceedsLimit))
const pendingVerb = ref<Verb>()
const holdReason = ref('')
const { run, busy, error } = useAction()

const performAction = (verb: Verb) =>
  run(async () => {
    // For a hold, version 0 means the version in force. Any other action names the version that the user saw.
    const body = { issuer: policy.issuer, why: holdReason.value, version: verb === 'hold' ? 0 : policy.version }
    await unwrap(
      client.POST(`/api/v1/policies/{kind}/{name}/${verb}`, { params: { path: policyParams(policy).path }, body }),
    )
    toast(t(`rollout.action_done.${verb}`))
    pendingVerb.value = undefined
    emit('done')
  })
</script>

<template>
  <ErrorMessage v-if="!pendingVerb" :text="error" />
  <button
    v-for="v in verbs"
    :key="v"
    class="button"
    :disabled="busy"
    @click="needsConfirmation(v) ? (pendingVerb = v) : performAction(v)"
  >
    <component
      :is="v === 'pause' ? Pause : Play"
      v-if="v === 'pause' || v === 'resume'"
      class="icon"
      aria-hidden="true"
    />
    {{ t(`rollout.action.${v}`) }}{{ needsConfirmation(v) ? '…' : '' }}
  </button>
  <ConfirmDialog
    v-if="pendingVerb"
    :title="t('rollout.confirm_title', { verb: t(`rollout.action.${pendingVerb}`), name: policyLabel(policy) })"
    :consequences="[t(`rollout.action_effect.${pendingVerb}`)]"
    :confirm-label="t(`rollout.action.${pendingVerb}`)"
    :danger="pendingVerb !== 'hold'"
    :ready="!busy"
    :error="error"
    @confirmed="performAction(pendingVerb)"
    @cancel="pendingVerb = undefined"
  >
    <label v-if="pendingVerb === 'hold'" class="labelled">
      {{ t('rollout.reason') }}
      <input v-model.trim="holdReason" required maxlength="300" autocomplete="off" />
    </label>
  </ConfirmDialog>
</template>
