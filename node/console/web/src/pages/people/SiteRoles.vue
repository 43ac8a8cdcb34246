<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import { hasRight, session } from '../../session'
import { translateValue } from '../../words/node'
import { handlePendingApproval, formatList, rethrowWithRightLabels } from './people'
import CheckboxGroup from './CheckboxGroup.vue'

/**
 * The site's custom roles. Users cannot change a role that they hold. `holders` returns the number of users with a
 * role. `list.site_rights` holds the rights that a custom role may have.
 */
const { list } = defineProps<{ list: Schemas['RoleList']; holders: (role: string) => number }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const roles = computed(() => list.roles.filter((r) => r.custom))
const form = ref<{ role: string; rights: string[]; description: string; exists: boolean }>()
const removing = ref('')

function edit(r?: Schemas['RoleRights']) {
  form.value = { role: r?.role ?? '', rights: r?.rights ?? [], description: r?.description ?? '', exists: !!r }
}
function close() {
  form.value = undefined
  removing.value = error.value = ''
  emit('changed')
}
function save() {
  const { role, rights, description, exists } = form.value!
  if (!exists && list.roles.some((r) => r.role === role)) {
    error.value = t('site_roles.name_exists')
    return
  }
  if (!rights.length) {
    error.value = t('site_roles.no_permissions')
    return
  }
  // A change that awaits a second person's approval arrives as an error, but closes the form like a success. In an
  // error about a right (a permission), the right's code is replaced by its label.
  return run(() =>
    unwrap(client.POST('/api/v1/roles', { body: { role, rights, description } }))
      .catch(handlePendingApproval)
      .catch(rethrowWithRightLabels)
      .then(close),
  )
}
const remove = () =>
  run(() =>
    unwrap(client.DELETE('/api/v1/roles/{role}', { params: { path: { role: removing.value } } }))
      .catch(handlePendingApproval)
      .then(close),
  )
</script>

<template>
  <header class="head">
    <h2 class="region">{{ t('site_roles.title') }}</h2>
    <span class="note clip">{{ t('site_roles.help') }}</span>
    <button v-if="hasRight('roles')" class="link end" @click="edit()">{{ t('site_roles.add') }}…</button>
  </header>
  <DataTable v-if="roles.length" v-slot="{ row: r }" :rows="roles" row-key="role">
    <td>{{ r.role }}</td>
    <td>{{ formatList(r.rights.map((right) => translateValue('users.right', right))) }}</td>
    <td class="second">{{ r.description || '—' }}</td>
    <td class="second">{{ t('site_roles.user_count', { n: holders(r.role) }) }}</td>
    <td class="number">
      <span v-if="hasRight('roles') && !session.me?.roles.includes(r.role)" class="inline">
        <button class="button small" @click="edit(r)">{{ t('users.edit') }}</button>
        <button class="button small" @click="removing = r.role">{{ t('groups.remove') }}…</button>
      </span>
    </td>
  </DataTable>
  <p v-else class="nothing">{{ t('site_roles.none') }}</p>
  <ConfirmDialog
    v-if="form"
    :title="form.exists ? form.role : t('site_roles.add')"
    :confirm-label="t('users.save')"
    :error="error"
    @confirmed="save"
    @cancel="close"
  >
    <label v-if="!form.exists" class="labelled">
      {{ t('site_roles.name') }}
      <input v-model.trim="form.role" required />
    </label>
    <CheckboxGroup
      v-model="form.rights"
      :title="t('site_roles.permissions')"
      :values="list.site_rights ?? []"
      label-group="users.right"
    />
    <p class="note">{{ t('site_roles.permissions_help') }}</p>
    <label class="labelled">
      {{ t('site_roles.description') }}
      <input v-model.trim="form.description" maxlength="200" />
    </label>
  </ConfirmDialog>
  <ConfirmDialog
    v-if="removing"
    :title="t('site_roles.remove_title', { name: removing })"
    :consequences="[t('site_roles.remove_text')]"
    :confirm-label="t('groups.remove')"
    :error="error"
    danger
    @confirmed="remove"
    @cancel="close"
  />
</template>
