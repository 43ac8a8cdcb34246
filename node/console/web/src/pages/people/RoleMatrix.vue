<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { translateValue } from '../../words/node'
import { exclusiveRoles } from './people'

/**
 * The rights of each built-in role, as the node defines them. A right to read shares its row with the right to change.
 *
 * `holders` returns the number of users with a role. The tinted columns are `exclusiveRoles`, the administrative roles
 * of which one person may hold at most one.
 */
const { list } = defineProps<{ list: Schemas['RoleList']; holders: (role: string) => number }>()
const { t } = useI18n()
/** Maps each right to change something to the right to read it. */
const readRightOf: Record<string, string> = { users: 'people', issue: 'policies', triage: 'alerts', sites: 'look' }
/** The name of each right in `rules.second`, the list of actions that a second person must approve. */
const approvalClasses: Record<string, string> = {
  users: 'users',
  issue: 'policies',
  sites: 'sites',
  system: 'system',
  raw: 'raw',
}
const roles = computed(() => list.roles.filter((r) => !r.custom))
const rows = computed(() => list.rights.filter((r) => !Object.values(readRightOf).includes(r)))

/**
 * Returns a role's access to a right: alone ("may"), with approval ("two"), as the approver ("agrees"), read-only
 * ("reads") or none ("not").
 */
function accessOf(right: string, heldRights: string[]) {
  // The right "roles" belongs to the approvers. Its own use needs approval whenever any other action does.
  const needsApproval =
    right === 'roles' ? list.rules.second.length > 0 : list.rules.second.includes(approvalClasses[right] ?? '')
  if (heldRights.includes(right)) return needsApproval ? 'two' : 'may'
  if (needsApproval && heldRights.includes('roles')) return 'agrees'
  return heldRights.includes(readRightOf[right] ?? '') ? 'reads' : 'not'
}
</script>

<template>
  <header class="head">
    <h2 class="region">{{ t('users.role_permissions') }}</h2>
    <span class="note clip">{{ t('users.separated_roles_note') }}</span>
    <span class="note inline end">
      <i class="is-may"><Check aria-hidden="true" /></i>
      {{ t('users.access.may') }}
    </span>
    <span class="note inline">
      <i class="is-two">{{ t('users.access.two') }}</i>
      {{ t('users.needs_approval') }}
    </span>
  </header>
  <table class="matrix">
    <thead>
      <tr>
        <td />
        <th v-for="{ role } in roles" :key="role" scope="col" :class="{ tint: exclusiveRoles.includes(role) }">
          {{ translateValue('users.role', role) }}
          <span class="note">{{ holders(role) }}</span>
        </th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="right in rows" :key="right">
        <th scope="row">{{ translateValue('users.right', right) }}</th>
        <td v-for="{ role, rights } in roles" :key="role" :class="{ tint: exclusiveRoles.includes(role) }">
          <i v-if="accessOf(right, rights) === 'may'" class="is-may" role="img" :aria-label="t('users.access.may')">
            <Check aria-hidden="true" />
          </i>
          <i v-else :class="`is-${accessOf(right, rights)}`">{{ t(`users.access.${accessOf(right, rights)}`) }}</i>
        </td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
.matrix {
  --row: 31px;
}
.matrix td,
.matrix thead th {
  padding: 0;
  text-align: center;
  white-space: normal;
}
thead td {
  width: 200px;
}
th {
  position: static;
  color: var(--ink);
}
tbody th {
  font-size: 13px;
  color: var(--ink2);
}
.tint {
  background: var(--hover);
}
i {
  font-style: normal;
  font-size: 12px;
}
.is-may {
  display: inline-grid;
  place-items: center;
  width: 18px;
  height: 18px;
  border-radius: 4px;
  background: var(--ink2);
  color: var(--surface);
  vertical-align: middle;
}
.is-may svg {
  width: 12px;
  height: 12px;
}
.is-two {
  padding: 0 4px;
  border: 1.5px solid var(--ink2);
  border-radius: 4px;
  color: var(--ink);
}
.is-reads,
.is-not {
  color: var(--ink3);
}
</style>
