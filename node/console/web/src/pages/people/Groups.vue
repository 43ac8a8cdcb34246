<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import { hasRight } from '../../session'
import { displayName, handlePendingApproval, formatList, exclusiveRoles, formatRoles, type User } from './people'
import CheckboxGroup from './CheckboxGroup.vue'

/**
 * The user groups with their roles and members, and the dialogs that edit and remove them.
 *
 * Alerts about a group's `networks` count as its members' own alerts. A group cannot have the three administrative
 * roles (`exclusiveRoles`), because those must be assigned to individuals.
 */
const { users } = defineProps<{ groups: Schemas['Group'][]; users: User[]; roles: string[] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
/** The group being edited. `external` is its group in LDAP or OIDC. `exists` is false for a new group. */
const form = ref<{ name: string; roles: string[]; external: string; networks: string; exists: boolean }>()
const nameToRemove = ref('')
const members = (name: string) => users.filter((u) => u.groups.includes(name)).map(displayName)

function edit(g?: Schemas['Group']) {
  form.value = {
    name: g?.name ?? '',
    roles: g?.roles ?? [],
    external: g?.external ?? '',
    networks: g?.networks?.join(' ') ?? '',
    exists: !!g,
  }
}
function close() {
  form.value = undefined
  nameToRemove.value = error.value = ''
  emit('changed')
}
/** Saves the group. If the change awaits a second person's approval, a notice is shown and the form still closes. */
function save() {
  const { name, roles, external, networks } = form.value!
  return run(() =>
    unwrap(
      client.POST('/api/v1/groups', { body: { name, roles, external, networks: networks.match(/[^\s,，]+/g) ?? [] } }),
    )
      .catch(handlePendingApproval)
      .then(close),
  )
}
const remove = () =>
  run(() =>
    unwrap(client.DELETE('/api/v1/groups/{name}', { params: { path: { name: nameToRemove.value } } }))
      .catch(handlePendingApproval)
      .then(close),
  )
</script>

<template>
  <header class="head">
    <h2 class="region">{{ t('groups.title') }}</h2>
    <span class="note clip">{{ t('groups.help') }}</span>
    <button v-if="hasRight('users')" class="link end" @click="edit()">{{ t('groups.add') }}…</button>
  </header>
  <DataTable v-if="groups.length" v-slot="{ row: g }" :rows="groups" row-key="name">
    <td>{{ g.name }}</td>
    <td>{{ formatRoles(g.roles) }}</td>
    <td class="second">{{ formatList(members(g.name)) || '—' }}</td>
    <td class="second">{{ [g.external, ...(g.networks ?? [])].join(' ') }}</td>
    <td class="number">
      <span v-if="hasRight('users')" class="inline">
        <button class="button small" @click="edit(g)">{{ t('users.edit') }}</button>
        <button class="button small" @click="nameToRemove = g.name">{{ t('groups.remove') }}…</button>
      </span>
    </td>
  </DataTable>
  <p v-else class="nothing">{{ t('groups.none') }}</p>
  <ConfirmDialog
    v-if="form"
    :title="form.exists ? form.name : t('groups.add')"
    :confirm-label="t('users.save')"
    :error="error"
    @confirmed="save"
    @cancel="close"
  >
    <label v-if="!form.exists" class="labelled">
      {{ t('groups.name') }}
      <input v-model.trim="form.name" required />
    </label>
    <CheckboxGroup
      v-model="form.roles"
      :title="t('users.roles')"
      :values="roles.filter((r) => !exclusiveRoles.includes(r))"
      label-group="users.role"
    />
    <label class="labelled">
      {{ t('groups.networks') }}
      <input v-model="form.networks" placeholder="10.101.8.0/24" />
    </label>
    <label class="labelled">
      {{ t('groups.external') }}
      <input v-model.trim="form.external" />
    </label>
  </ConfirmDialog>
  <ConfirmDialog
    v-if="nameToRemove"
    :title="t('groups.remove_title', { name: nameToRemove })"
    :consequences="[t('groups.remove_text', { n: members(nameToRemove).length })]"
    :confirm-label="t('groups.remove')"
    :error="error"
    danger
    @confirmed="remove"
    @cancel="close"
  />
</template>
