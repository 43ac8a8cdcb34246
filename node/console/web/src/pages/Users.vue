<script setup lang="ts">
import { Search, UserPlus } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useLoad } from '../load'
import DataTable from '../parts/DataTable.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { tree } from '../tree'
import { translateValue } from '../words/node'
import { formatTime } from '../words/format'
import Groups from './people/Groups.vue'
import LoginRules from './people/LoginRules.vue'
import { displayName, formatList, exclusiveRoles, isPast, formatRoles, type User } from './people/people'
import ApprovalRequests from './people/ApprovalRequests.vue'
import RoleMatrix from './people/RoleMatrix.vue'
import OneTimeSecret from './people/OneTimeSecret.vue'
import SiteRoles from './people/SiteRoles.vue'
import UserForm from './people/UserForm.vue'
import UserPanel from './people/UserPanel.vue'
import Visitors from './people/Visitors.vue'

/** The accounts, the rights of each role, and the requests that wait for an approver. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const searchText = useParam('q')
const showsAll = useParam('all')
const editing = ref<'new' | 'chosen'>()
const initialPassword = ref<Schemas['FirstPassword']>()
const collapsedRowCount = 10

const { data, error, reload } = useLoad(
  (o) =>
    Promise.all([
      unwrap(client.GET('/api/v1/users', o)),
      unwrap(client.GET('/api/v1/roles', o)),
      unwrap(client.GET('/api/v1/groups', o)),
    ]),
  { every: 10_000 },
)
const users = computed(() => data.value?.[0] ?? [])
const roleList = computed(() => data.value?.[1])
const groups = computed(() => data.value?.[2] ?? [])
const chosen = computed(() => users.value.find((u) => String(u.number) === route.params.number))
/** The roles that this page can grant: all except those of the security administrator and the auditor. */
const grantableRoles = computed(
  () => roleList.value?.roles.map((r) => r.role).filter((r) => r !== 'security' && r !== 'auditor') ?? [],
)
/**
 * The grantable roles that the site has not defined itself. They are offered for users who log in from the parent site.
 */
const builtInRoles = computed(() =>
  grantableRoles.value.filter((role) => !roleList.value?.roles.find((r) => r.role === role)?.custom),
)
const countHolders = (role: string) =>
  users.value.filter((u) => u.roles.includes(role) && !u.stopped && !isPast(u.until)).length
/**
 * The administrative roles that have fewer than two holders. `exclusiveRoles` are system, security and auditor, of
 * which one person may hold at most one.
 */
const understaffedRoles = computed(() => exclusiveRoles.filter((role) => countHolders(role) < 2))

/**
 * Returns the status of an account. A lower rank needs attention sooner.
 *
 * `stopped` is the reason that the account is disabled. `unused` means that it is locked for inactivity, and `fresh`
 * that its password must be changed.
 */
function accountStatusOf(u: User): { text: string; rank: number; tone?: string } {
  if (u.stopped) return { text: t('users.stopped', { why: u.stopped }), rank: 4 }
  if (isPast(u.until)) return { text: t('users.ended', { at: formatTime(u.until!) }), rank: 4 }
  if (u.unused) return { text: t('users.locked_inactive'), rank: 0, tone: 'bad' }
  if (u.locked && !isPast(u.locked))
    return { text: t('users.locked', { at: formatTime(u.locked) }), rank: 0, tone: 'bad' }
  if (u.fresh) return { text: t('users.must_change_password'), rank: 1, tone: 'warn' }
  if (u.until) return { text: t('users.expires_at', { at: formatTime(u.until) }), rank: 2 }
  // 'users.on' and 'users.off' indicate whether the user is logged in.
  return u.sessions ? { text: t('users.on'), rank: 2 } : { text: t('users.off'), rank: 3 }
}
/**
 * Lists an account's second factors. The `source` "above" means that the user logs in with a pass, which is a signed
 * credential that a site above issues to one of its own users.
 */
const factorsOf = (u: User) =>
  formatList([...new Set(u.factors.map((f) => translateValue('factor', f.kind)))]) ||
  (u.source === 'above' ? t('factor.pass') : '')
const matchingUsers = computed(() =>
  users.value
    .filter((u) =>
      [u.name, u.full, u.unit, formatRoles(u.roles), ...u.groups]
        .join(' ')
        .toLowerCase()
        .includes(searchText.value.toLowerCase()),
    )
    .map((u) => ({ ...u, ...accountStatusOf(u) }))
    .sort((a, b) => a.rank - b.rank),
)

const choose = (u: User) => router.replace({ path: `/admin/users/${u.number}`, query: route.query })
function handleChange(created?: Schemas['FirstPassword']) {
  if (created?.password) initialPassword.value = created
  editing.value = undefined
  void reload()
}
const columns = computed(() => [
  t('users.full'),
  { label: t('users.unit'), width: '17.5%' },
  { label: t('users.roles'), width: '17.5%' },
  t('users.two_factor'),
  t('users.last_login'),
  t('users.source_address'),
  { label: t('users.state'), width: '17.5%', number: true },
])
</script>

<template>
  <div class="people">
    <div class="list">
      <Tabs>
        <span class="acts">
          <span class="filter">
            <Search class="icon" aria-hidden="true" />
            <input v-model="searchText" :placeholder="t('users.find')" :aria-label="t('users.find')" />
          </span>
          <button v-if="hasRight('users')" class="button small" @click="editing = 'new'">
            <UserPlus class="icon" aria-hidden="true" />
            {{ t('users.add') }}…
          </button>
        </span>
      </Tabs>
      <ErrorMessage :text="error" />
      <template v-if="roleList">
        <header class="head">
          <h2 class="region">{{ t('users.title') }}</h2>
          <span class="note">
            {{ t('users.people', { n: users.length, on: users.filter((u) => u.sessions).length }) }}
          </span>
          <button
            v-if="matchingUsers.length > collapsedRowCount"
            class="link end"
            @click="showsAll = showsAll ? '' : '1'"
          >
            {{ showsAll ? t('word.less') : t('users.more', { n: matchingUsers.length - collapsedRowCount }) }}
          </button>
        </header>
        <DataTable
          v-slot="{ row: u }"
          :columns
          :rows="showsAll ? matchingUsers : matchingUsers.slice(0, collapsedRowCount)"
          row-key="number"
          :selected="(u) => chosen?.number === u.number"
          focusable
          @pick="choose"
        >
          <td :class="{ strong: u.tone }">
            {{ displayName(u) }}
            <span v-if="u.full && u.full !== u.name && u.source !== 'above'" class="note" translate="no">
              {{ u.name }}
            </span>
          </td>
          <td class="second">
            {{ u.source === 'above' ? t('users.visiting_from', { site: u.unit }) : u.unit || '—' }}
          </td>
          <td>{{ formatRoles(u.roles) }}</td>
          <td :class="factorsOf(u) ? 'second' : 'warn'">{{ factorsOf(u) || t('users.no_factor') }}</td>
          <td class="second">{{ u.seen ? formatTime(u.seen) : t('users.never') }}</td>
          <td class="second">{{ u.from || '—' }}</td>
          <td class="number" :class="u.tone ?? 'second'">{{ u.text }}</td>
        </DataTable>
        <p v-if="!matchingUsers.length" class="nothing">{{ t('users.nobody') }}</p>
        <RoleMatrix :list="roleList" :holders="countHolders" />
        <SiteRoles :list="roleList" :holders="countHolders" @changed="reload" />
        <Groups :groups="groups" :users="users" :roles="grantableRoles" @changed="reload" />
        <Visitors v-if="tree.root?.parent" :parent="tree.root.parent" :roles="builtInRoles" />
      </template>
    </div>
    <div class="side">
      <div v-if="initialPassword" class="block">
        <OneTimeSecret
          :title="t('users.first', { name: displayName(initialPassword.user) })"
          :lines="[initialPassword.password]"
        />
      </div>
      <UserPanel v-if="chosen" :key="chosen.number" :user="chosen" @changed="handleChange" @edit="editing = 'chosen'" />
      <ApprovalRequests v-if="roleList" @changed="reload">
        <section class="block">
          <header class="head">
            <h2 class="region">{{ t('users.separation') }}</h2>
            <span class="note end">{{ t('users.separation_note') }}</span>
          </header>
          <p class="apart">
            <template v-for="(role, i) in exclusiveRoles" :key="role">
              <i v-if="i" aria-hidden="true">×</i>
              <span>{{ formatRoles([role]) }}</span>
            </template>
          </p>
          <p :class="understaffedRoles.length ? 'warn' : 'second'">
            {{
              understaffedRoles.length
                ? t('users.roles_understaffed', { roles: formatRoles(understaffedRoles) })
                : t('users.roles_staffed')
            }}
          </p>
        </section>
        <LoginRules :list="roleList" @changed="reload" />
      </ApprovalRequests>
    </div>
    <UserForm
      v-if="editing"
      :user="editing === 'chosen' ? chosen : undefined"
      :roles="grantableRoles"
      :groups="groups.map((g) => g.name)"
      @done="handleChange"
    />
  </div>
</template>

<style scoped>
.strong,
td.bad {
  font-weight: 600;
}
.apart,
.apart i {
  display: flex;
  align-items: center;
  gap: 6px;
}
.apart span {
  padding: 2px 9px;
  border: 1px solid var(--line2);
  border-radius: 5px;
  text-align: center;
}
.apart i {
  flex: 1;
  font-style: normal;
}
.apart i::before,
.apart i::after {
  content: '';
  flex: 1;
  border-top: 1px dashed var(--line2);
}
@media (max-width: 700px) {
  .people {
    display: block;
    height: auto;
  }
  .people > .side {
    border-top: 1px solid var(--line);
    border-left: 0;
  }
}
</style>
