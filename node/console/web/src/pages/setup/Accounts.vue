<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { displayName, formatRoles } from '../people/people'
import OneTimeSecret from '../people/OneTimeSecret.vue'
import UserForm from '../people/UserForm.vue'

/**
 * The accounts step of the setup checklist. It lists up to eight enabled accounts and lets the user add one. It warns
 * if one account has both the system and the security role, if none has the security role, or if none may triage
 * alerts.
 */
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/users', o)))
/** The enabled accounts. `stopped` is the reason why an account is disabled. */
const users = computed(() => data.value?.filter((u) => !u.stopped) ?? [])
const someUserHasRoles = (...roles: string[]) =>
  users.value.some((u) => roles.every((r) => u.roles.some((own) => own === r)))
/** The roles that the form offers for a new account. Assigning security or auditor needs the right 'roles'. */
const roles = computed(() => [
  'system',
  ...(hasRight('roles') ? ['security', 'auditor'] : []),
  'duty',
  'analyst',
  'leader',
])
const adding = ref(false)
const newAccount = ref<Schemas['FirstPassword']>()

function closeForm(created?: Schemas['FirstPassword']) {
  adding.value = false
  newAccount.value = created ?? newAccount.value
  reload()
  emit('changed')
}
</script>

<template>
  <ErrorMessage :text="error" />
  <ul>
    <li v-for="u in users.slice(0, 8)" :key="u.number" class="inline account">
      <b>{{ displayName(u) }}</b>
      <span class="second">{{ formatRoles(u.roles) }}</span>
    </li>
  </ul>
  <p v-if="someUserHasRoles('system', 'security')" class="second">
    {{ t('setup.account.combined_roles') }}
    <RouterLink :to="{ path: '/admin/compliance', query: { clause: 'mlps 8.1.4.2 d' } }">
      {{ t('setup.account.compliance') }}
    </RouterLink>
  </p>
  <p v-if="data && !someUserHasRoles('security')" class="warn">
    {{ t('setup.account.no_security') }}
    <code>fengsui user add NAME --role security,analyst --link</code>
  </p>
  <p v-if="data && !someUserHasRoles('duty') && !someUserHasRoles('analyst')" class="warn">
    {{ t('setup.account.no_triage') }}
  </p>
  <OneTimeSecret
    v-if="newAccount"
    :title="t('setup.account.password', newAccount.user)"
    :lines="[newAccount.password]"
  />
  <p>
    <button class="button" @click="adding = true">{{ t('setup.account.add') }}</button>
  </p>
  <UserForm v-if="adding" :roles :groups="[]" @done="closeForm" />
</template>

<style scoped>
.account {
  margin-right: 20px;
}
</style>
