<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toBeijingTime } from '../../words/format'
import { displayName, handlePendingApproval, parseBeijingTime, type User } from './people'
import CheckboxGroup from './CheckboxGroup.vue'

/**
 * Creates or edits an account. The change may need a second person's approval, and the form then closes without
 * waiting. Only changed fields are sent, because the audit log and the approver get the request exactly as it is.
 */
const { user } = defineProps<{ user?: User; roles: string[]; groups: string[] }>()
// `made` holds a newly created account and its first password.
const emit = defineEmits<{ done: [made?: Schemas['FirstPassword']] }>()
const { t } = useI18n()
const { run, error } = useAction()
const initial = {
  name: user?.name ?? '',
  full: user?.full ?? '', // the full name
  unit: user?.unit ?? '',
  phone: user?.phone ?? '',
  roles: user?.own_roles ?? [], // without the roles that come from groups
  groups: user?.groups ?? [],
  // The time at which the account expires, cut off after the minutes for the input field.
  until: user?.until ? toBeijingTime(user.until).slice(0, 16) : '',
}
const form = reactive({ ...initial })
const noExpiry = '0001-01-01T00:00:00Z' // Go's zero time

const save = () =>
  run(async () => {
    const body: Partial<typeof initial> = Object.fromEntries(
      Object.entries(form).filter(([name, value]) => String(value) !== String(initial[name as keyof typeof initial])),
    )
    if ('until' in body) body.until = form.until ? parseBeijingTime(form.until) : noExpiry
    if (!user) {
      const request = client.POST('/api/v1/users', { body: { ...body, name: form.name } })
      return emit('done', await unwrap(request).catch(handlePendingApproval))
    }
    if (Object.keys(body).length)
      await unwrap(client.PATCH('/api/v1/users/{number}', { params: { path: { number: user.number } }, body })).catch(
        handlePendingApproval,
      )
    emit('done')
  })
</script>

<template>
  <ConfirmDialog
    :title="user ? displayName(user) : t('users.add')"
    :confirm-label="t(user ? 'users.save' : 'users.add')"
    :error="error"
    @confirmed="save"
    @cancel="emit('done')"
  >
    <label v-if="!user" class="labelled">
      {{ t('users.name') }}
      <input v-model.trim="form.name" autocomplete="off" required />
    </label>
    <label v-for="f in ['full', 'unit', 'phone'] as const" :key="f" class="labelled">
      {{ t(`users.${f}`) }}
      <input v-model.trim="form[f]" autocomplete="off" />
    </label>
    <!-- An account with a `source` comes from LDAP, an identity provider or a site above. -->
    <template v-if="!user?.source">
      <CheckboxGroup v-model="form.roles" :title="t('users.roles')" :values="roles" label-group="users.role" />
      <p class="note">{{ t('users.managed_on_node') }}</p>
      <CheckboxGroup v-model="form.groups" :title="t('groups.title')" :values="groups" />
      <label class="labelled">
        {{ t('users.until') }}
        <input v-model="form.until" type="datetime-local" />
      </label>
    </template>
  </ConfirmDialog>
</template>
