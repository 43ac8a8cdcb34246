<script setup lang="ts">
import { Check, X } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { now } from '../../clock'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight, session } from '../../session'
import { translateValue } from '../../words/node'
import { formatAge, formatBytes, formatTime } from '../../words/format'
import { describeOfflineApproval, type OfflineApproval } from '../cases/offline-approval'
import OfflineApprovalDialog from '../cases/OfflineApprovalDialog.vue'
import { repeatApprovedCall, listCallFields, hasCompleteBody } from './approval-call'
import { formatRoles } from './people'
import OneTimeSecret from './OneTimeSecret.vue'

/**
 * Shows one request for a second person's approval, with its exact effect and its progress. `request.asked` identifies
 * the requester and `request.decided` the approver, each with a time. `request.remark` says why the request was
 * declined or failed. The right "roles" allows a user to approve.
 */
const { request } = defineProps<{ request: Schemas['Request'] }>()
const emit = defineEmits<{ changed: [number: number] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const params = { path: { number: request.number } }
const { data } = useLoad((o) => unwrap(client.GET('/api/v1/requests/{number}', { ...o, params })))
/** The API call that awaits approval. `data.whom` is the account that it concerns, if any. */
const call = computed(() => data.value?.call)
const isOwnRequest = computed(() => request.asked.number === session.me?.number)
const openDialog = ref<'decline' | 'explain'>()
const reason = ref('')
/** A password or link that the approved call returned. */
const secret = ref('')

async function runAndNotifyParent(action: () => Promise<unknown>) {
  // This first event makes the parent keep the request on screen when it is no longer open.
  emit('changed', request.number)
  if (await run(action)) openDialog.value = undefined
  emit('changed', request.number)
}
function sendDecision(verb: 'agree' | 'decline' | 'explain' | 'withdraw') {
  // With 'explain', the requester gives the reason for a waiting request. Only declining and explaining have a dialog,
  // which asks for a reason.
  const text = openDialog.value ? reason.value : undefined
  return runAndNotifyParent(() => unwrap(client.POST(`/api/v1/requests/{number}/${verb}`, { params, body: { text } })))
}
const recordingApproval = ref(false)
async function recordApproval(body: OfflineApproval) {
  emit('changed', request.number)
  try {
    await unwrap(client.POST('/api/v1/requests/{number}/record-approval', { params, body }))
  } finally {
    emit('changed', request.number)
  }
}
/** Sends the approved call again as the requester, and shows any secret that it returns. */
const carryOut = () => runAndNotifyParent(async () => (secret.value = await repeatApprovedCall(call.value!)))

/** `mark` is the CSS class of a step's icon: 'signed' (done), 'no' (declined or failed), 'now' (current) or ''. */
interface Step {
  step: 'ask' | 'agree' | 'effect'
  mark?: string
  who: string
  roles: string
  when: string
}
const describeSignature = (by: Schemas['Signature']) => ({
  who: by.number ? by.name : t('audit.operator'), // an action from the command line has no user number
  roles: formatRoles(by.roles),
  when: formatTime(by.at),
})
function approvalStep(): Step {
  const { asked, decided, state, offline } = request
  if (decided && offline)
    return { step: 'agree', mark: 'signed', ...describeSignature(decided), who: describeOfflineApproval(offline) }
  if (decided) return { step: 'agree', mark: state === 'declined' ? 'no' : 'signed', ...describeSignature(decided) }
  const isWaiting = state === 'waiting'
  return {
    step: 'agree',
    mark: isWaiting ? 'now' : '',
    who: hasRight('roles') && !isOwnRequest.value ? t('requests.you') : '',
    roles: formatRoles(['security']), // the role that has the right to approve
    when: isWaiting ? t('requests.waited', { time: formatAge(asked.at, now.value) }) : '',
  }
}
function executionStep(): Step {
  const { asked, state } = request
  const markByState: Record<string, string> = { agreed: 'now', done: 'signed', failed: 'no' }
  // An approved call runs automatically, unless its response is for the requester (`fetch`) or its body was not
  // stored in full. In those cases the requester repeats it.
  const requesterRepeats = call.value && (call.value.fetch || !hasCompleteBody(call.value))
  return {
    step: 'effect',
    mark: markByState[state],
    who: requesterRepeats ? asked.name : t('requests.automatic'),
    roles: '',
    when: state === 'waiting' ? '' : t(`requests.state.${state}`),
  }
}
const steps = computed((): Step[] => [
  { step: 'ask', mark: 'signed', ...describeSignature(request.asked) },
  approvalStep(),
  executionStep(),
])
</script>

<template>
  <div>
    <h3 class="lead">
      {{ t('requests.summary', { who: request.asked.name, what: translateValue('operation', request.operation) }) }}
    </h3>
    <p class="second">{{ request.why ? t('requests.why', { why: request.why }) : t('requests.no_reason') }}</p>
  </div>
  <div v-if="call" class="well" tabindex="0" role="group" :aria-label="t('requests.action_preview')">
    <p class="spread">
      <b>{{ t('requests.action_preview') }}</b>
      <code class="note target">{{ call.method }} {{ call.target.replace('/api/v1', '') }}</code>
    </p>
    <p v-if="!hasCompleteBody(call)" class="warn target">
      {{ t('requests.cut', { size: formatBytes(call.bytes), digest: call.digest }) }}
    </p>
    <dl class="facts">
      <template v-if="data?.whom">
        <dt>{{ t('audit.object') }}</dt>
        <dd>{{ data.whom }}</dd>
      </template>
      <template v-for="[name, value] in listCallFields(call)" :key="name">
        <dt>{{ name }}</dt>
        <dd>{{ value }}</dd>
      </template>
    </dl>
  </div>
  <p v-if="isOwnRequest && (request.state === 'waiting' || request.state === 'agreed')" class="acts">
    <button v-if="request.state === 'waiting'" class="button" @click="openDialog = 'explain'">
      {{ t('requests.explain') }}…
    </button>
    <button
      v-else-if="call && hasCompleteBody(call) && !call.body_varies"
      class="button main"
      :disabled="busy"
      @click="carryOut"
    >
      {{ t('requests.run_now') }}
    </button>
    <span v-else class="second">{{ t('requests.resubmit_help') }}</span>
    <button
      v-if="request.state === 'waiting' && data?.may_record_approval"
      class="button main"
      @click="recordingApproval = true"
    >
      {{ t('offline_approval.record') }}…
    </button>
    <button class="button" :disabled="busy" @click="sendDecision('withdraw')">{{ t('requests.withdraw') }}</button>
  </p>
  <p v-else-if="call && request.state === 'waiting' && hasRight('roles')" class="acts">
    <button class="button main" :disabled="busy" @click="sendDecision('agree')">
      <Check class="icon" aria-hidden="true" />
      {{ t('requests.agree') }}
    </button>
    <button class="button" @click="openDialog = 'decline'">{{ t('requests.decline') }}…</button>
  </p>
  <OneTimeSecret v-if="secret" :title="t('requests.secret_help')" :lines="[secret]" />
  <ErrorMessage :text="openDialog ? '' : error || (request.remark ?? '')" />
  <ol>
    <li v-for="s in steps" :key="s.step" class="head">
      <i :class="s.mark">
        <component :is="s.mark === 'no' ? X : Check" v-if="s.mark === 'signed' || s.mark === 'no'" aria-hidden="true" />
      </i>
      <span class="second">{{ t(`requests.step.${s.step}`) }}</span>
      <b v-if="s.who">{{ s.who }}</b>
      <span class="note clip">{{ s.roles }}</span>
      <span class="note end">{{ s.when }}</span>
    </li>
  </ol>
  <p class="note">{{ t('requests.rule') }}</p>
  <OfflineApprovalDialog v-if="recordingApproval" :submit="recordApproval" @close="recordingApproval = false" />
  <ConfirmDialog
    v-if="openDialog"
    :title="t(`requests.${openDialog}`)"
    :confirm-label="t(`requests.${openDialog}`)"
    :error="error"
    @confirmed="sendDecision(openDialog)"
    @cancel="openDialog = undefined"
  >
    <label class="labelled">
      {{ t('users.reason') }}
      <input v-model="reason" maxlength="500" required />
    </label>
  </ConfirmDialog>
</template>

<style scoped>
.well {
  display: grid;
  gap: 4px;
  max-height: 240px;
  overflow: auto;
}
dd {
  white-space: pre-wrap;
}
.target {
  overflow-wrap: anywhere;
}
li {
  position: relative;
  height: 30px;
  white-space: nowrap;
}
li + li::before {
  content: '';
  position: absolute;
  left: 9px;
  top: -5px;
  height: 10px;
  border-left: 2px solid var(--line2);
}
i {
  display: grid;
  place-items: center;
  flex: none;
  width: 20px;
  height: 20px;
  border: 1px solid var(--line2);
  border-radius: 50%;
  color: var(--surface);
}
i svg {
  width: 12px;
  height: 12px;
}
.signed {
  border: 0;
  background: var(--ink2);
}
.no {
  border: 0;
  background: var(--critical);
}
.now {
  border: 6px solid var(--accent);
}
</style>
