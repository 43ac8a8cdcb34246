<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { formatTime } from '../../words/format'
import { displayName, handlePendingApproval, formatList, isPast, formatRoles, type User } from './people'

/**
 * One account, and the administrator's actions on it. `user.stopped` is the reason why the account is disabled.
 * `user.locked` is the end of a lockout, and `user.unused` means that it is locked for inactivity. After a reset,
 * the `changed` event carries the new initial password.
 */
const { user } = defineProps<{ user: User }>()
const emit = defineEmits<{ changed: [made?: Schemas['FirstPassword']]; edit: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const params = { path: { number: user.number } }
const { data: sessions } = useLoad((o) => unwrap(client.GET('/api/v1/users/{number}/sessions', { ...o, params })), {
  watch: () => user.sessions,
})
const pendingAction = ref<'reset' | 'stop' | 'remove'>()
const stopReason = ref('')

/** These roles supervise the administrator, so their accounts can be changed only on the node's command line. */
const hasOversightRole = computed(() => user.roles.some((r) => r === 'security' || r === 'auditor'))
const facts = computed(() =>
  Object.entries({
    'users.name': user.name,
    'users.unit': user.unit,
    'users.phone': user.phone,
    'users.roles': formatRoles(user.roles),
    'groups.title': formatList(user.groups),
    'users.account_source': user.source && t(`users.source.${user.source}`),
    'users.sessions': formatList(sessions.value?.map((s) => `${s.from} (${formatTime(s.began)})`) ?? []),
  }).filter(([, value]) => value),
)

const calls = {
  unlock: () => unwrap(client.POST('/api/v1/users/{number}/unlock', { params })),
  // Logs the user out of all sessions.
  out: () => unwrap(client.DELETE('/api/v1/users/{number}/sessions', { params })),
  stop: () => unwrap(client.PATCH('/api/v1/users/{number}', { params, body: { stopped: stopReason.value } })),
  resume: () => unwrap(client.PATCH('/api/v1/users/{number}', { params, body: { stopped: '' } })),
  remove: () => unwrap(client.DELETE('/api/v1/users/{number}', { params })),
  reset: async () => emit('changed', await unwrap(client.POST('/api/v1/users/{number}/reset', { params }))),
}
async function performAction(verb: keyof typeof calls) {
  const showToast = () => toast(t(`users.done.${verb}`, { name: displayName(user) }))
  // A call that has to wait for a second person's approval also counts as succeeded, so that the dialog closes.
  const succeeded = await run(() => calls[verb]().then(showToast, handlePendingApproval))
  if (succeeded) pendingAction.value = undefined
  emit('changed')
}
</script>

<template>
  <section class="block">
    <header class="head">
      <h2 class="lead">{{ displayName(user) }}</h2>
      <RouterLink class="link end" :to="{ path: '/admin/users', query: $route.query }">
        {{ t('word.close') }}
      </RouterLink>
    </header>
    <dl class="facts">
      <template v-for="[name, value] in facts" :key="name">
        <dt>{{ t(name) }}</dt>
        <dd>{{ value }}</dd>
      </template>
    </dl>
    <p v-if="hasRight('users')" class="acts">
      <span v-if="hasOversightRole" class="note">{{ t('users.managed_on_node') }}</span>
      <template v-else>
        <button
          v-if="user.unused || (user.locked && !isPast(user.locked))"
          class="button main"
          @click="performAction('unlock')"
        >
          {{ t('users.unlock') }}
        </button>
        <button v-if="user.sessions" class="button" @click="performAction('out')">{{ t('users.out') }}</button>
        <button class="button" @click="emit('edit')">{{ t('users.edit') }}</button>
        <button class="button" @click="pendingAction = 'reset'">{{ t('users.reset') }}…</button>
        <button v-if="user.stopped" class="button" @click="performAction('resume')">{{ t('users.resume') }}</button>
        <button v-else class="button danger" @click="pendingAction = 'stop'">{{ t('users.stop') }}…</button>
        <button v-if="!user.source" class="button danger" @click="pendingAction = 'remove'">
          {{ t('users.remove') }}…
        </button>
      </template>
    </p>
    <ConfirmDialog
      v-if="pendingAction"
      :title="t(`users.${pendingAction}_ask`, { name: displayName(user) })"
      :consequences="[t('users.sessions_end'), t(`users.${pendingAction}_then`)]"
      :confirm-label="t(`users.${pendingAction}`)"
      :error="error"
      danger
      @confirmed="performAction(pendingAction)"
      @cancel="pendingAction = undefined"
    >
      <label v-if="pendingAction === 'stop'" class="labelled">
        {{ t('users.reason') }}
        <input v-model="stopReason" maxlength="200" required />
      </label>
    </ConfirmDialog>
    <ErrorMessage v-else :text="error" />
  </section>
</template>
