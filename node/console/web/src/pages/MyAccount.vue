<script setup lang="ts">
import { Lock } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../api/client'
import { useAction, useLoad } from '../load'
import ConfirmDialog from '../parts/ConfirmDialog.vue'
import DataTable from '../parts/DataTable.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { lock, refreshSession, hasRight, session } from '../session'
import { toast } from '../toast'
import { allSites, tree } from '../tree'
import { describeFactors } from '../words/audit'
import { translateValue } from '../words/node'
import { formatTime } from '../words/format'
import BindFactor from './people/BindFactor.vue'
import NewPassword from './people/NewPassword.vue'
import OwnAlerts from './people/OwnAlerts.vue'
import { displayName, formatList, formatRoles } from './people/people'
import ApprovalRequests from './people/ApprovalRequests.vue'
import OneTimeSecret from './people/OneTimeSecret.vue'
import Tokens from './people/Tokens.vue'

/**
 * The user's own account: authentication factors, sessions and API tokens. `session.me.source` is set for an external
 * account: 'ldap', 'oidc', or 'above' for a user from a higher site. Such an account has no password or tokens here.
 */
const { t } = useI18n()
const { run, error } = useAction()
/** Counts the completed forms. A password change ends sessions and tokens, so both lists reload when this changes. */
const credentialChanges = ref(0)
const { data: sessions, reload } = useLoad((o) => unwrap(client.GET('/api/v1/me/sessions', o)), {
  every: 10_000,
  watch: () => credentialChanges.value,
})
const openForm = ref<'password' | 'factor'>()
const factorToRemove = ref('')
const confirmingNewCodes = ref(false)
/** A secret that is shown only once: recovery codes, a token or a pass. */
const secret = ref<{ titleKey: string; lines: string[] }>()
const passSiteCode = ref('')

function showSecret(titleKey: string, lines: string[]) {
  secret.value = lines.length ? { titleKey, lines } : undefined
}
function finishForm(recoveryCodes: string[] = []) {
  toast(t(`me.success.${openForm.value}`))
  showSecret('welcome.recovery_help', recoveryCodes)
  openForm.value = undefined
  credentialChanges.value++
}
const endSession = (id: string) =>
  run(() => unwrap(client.DELETE('/api/v1/me/sessions/{id}', { params: { path: { id } } })).then(reload))
/** Creates a pass: a one-time secret with which the user logs in at the console of a lower site. */
const createPass = () =>
  run(async () => {
    const { pass } = await unwrap(client.POST('/api/v1/me/passes', { body: { site: passSiteCode.value } }))
    showSecret('me.pass_created', [pass])
  })
/**
 * A user who came from a higher site cannot create a pass. Others can if this site has children. An auditor may not
 * read the site tree, and so is always offered a pass.
 */
const offersPass = computed(() => session.me?.source !== 'above' && (!!tree.root?.children.length || hasRight('audit')))
const sitesBelow = computed(() => allSites().slice(1)) // the first entry is this site
async function removeFactor() {
  const removed = await run(async () => {
    await unwrap(client.DELETE('/api/v1/me/factors/{id}', { params: { path: { id: factorToRemove.value } } }))
    await refreshSession()
  })
  if (removed) factorToRemove.value = ''
}
const renewRecoveryCodes = () =>
  run(async () => {
    showSecret('welcome.recovery_help', (await unwrap(client.POST('/api/v1/me/recovery'))).codes)
    confirmingNewCodes.value = false
    await refreshSession()
  })
</script>

<template>
  <div v-if="session.me" class="people mine">
    <div class="list">
      <header class="head top">
        <h1 class="lead">{{ displayName(session.me) }}</h1>
        <span class="second clip">
          {{ [session.me.name, formatRoles(session.me.roles), session.me.unit].filter(Boolean).join(' · ') }}
        </span>
        <button class="button small end" @click="run(lock)">
          <Lock class="icon" aria-hidden="true" />
          {{ t('me.lock') }}
        </button>
        <button v-if="!session.me.source" class="button small" @click="openForm = 'password'">
          {{ t('me.password') }}…
        </button>
      </header>
      <ErrorMessage v-if="!factorToRemove && !confirmingNewCodes" :text="error" />
      <!-- The right "own" lets the user of a monitored organisation see data about that organisation. -->
      <OwnAlerts v-if="hasRight('own')" />
      <header class="head">
        <h2 class="region">{{ t('me.factors') }}</h2>
        <span class="note clip">{{ t('me.factors_help') }}</span>
        <button class="link end" @click="openForm = 'factor'">{{ t('me.factor') }}…</button>
      </header>
      <table>
        <tbody>
          <tr v-for="f in session.me.factors" :key="f.id">
            <td>{{ translateValue('factor', f.kind) }}</td>
            <td class="second">{{ t('me.added_at', { at: formatTime(f.added) }) }}</td>
            <td class="second">{{ f.name }}</td>
            <td class="number">
              <button v-if="session.me.factors.length > 1" class="button small" @click="factorToRemove = f.id">
                {{ t('me.remove') }}…
              </button>
            </td>
          </tr>
          <tr>
            <td>{{ t('factor.recovery') }}</td>
            <td colspan="2" :class="session.me.recovery_codes < 3 ? 'warn' : 'second'">
              {{ t('me.codes_left', { n: session.me.recovery_codes }) }}
            </td>
            <td class="number">
              <button class="button small" @click="confirmingNewCodes = true">{{ t('me.regenerate') }}…</button>
            </td>
          </tr>
        </tbody>
      </table>
      <header class="head">
        <h2 class="region">{{ t('me.sessions') }}</h2>
        <!-- `rules` supplies the idle time after which a session locks, and the time after which it expires. -->
        <span class="note clip">{{ t('me.sessions_help', session.me.rules) }}</span>
      </header>
      <DataTable v-slot="{ row: s }" :rows="sessions" row-key="id">
        <td>{{ s.from }}</td>
        <td class="second">{{ describeFactors(s.factors) }}</td>
        <td class="second">{{ formatTime(s.began) }} – {{ formatTime(s.until) }}</td>
        <td class="number">
          <span v-if="s.this" class="second">{{ t('me.current_session') }}</span>
          <button v-else class="button small" @click="endSession(s.id)">{{ t('me.end_session') }}</button>
        </td>
      </DataTable>
      <Tokens
        v-if="!session.me.source"
        :key="credentialChanges"
        :rights="session.me.rights"
        @created="showSecret('me.token_created', [$event])"
      />
    </div>
    <div class="side">
      <div v-if="secret" class="block"><OneTimeSecret :title="t(secret.titleKey)" :lines="secret.lines" /></div>
      <section v-if="openForm" class="block">
        <header class="head">
          <h2 class="region">{{ t(`me.${openForm}`) }}</h2>
          <button class="link end" @click="openForm = undefined">{{ t('word.cancel') }}</button>
        </header>
        <NewPassword v-if="openForm === 'password'" @set="finishForm" />
        <BindFactor v-else @bound="finishForm" />
      </section>
      <!-- This shows one approval request above the two blocks inside it, and lists the recent ones below them. -->
      <ApprovalRequests>
        <section class="block">
          <h2 class="region">{{ t('me.rights') }}</h2>
          <p class="second">
            {{ formatList(session.me.rights.map((r) => translateValue('users.right', r))) || t('word.none') }}
          </p>
        </section>
        <form v-if="offersPass" class="block" @submit.prevent="createPass">
          <h2 class="region">{{ t('me.visit') }}</h2>
          <p class="second">{{ t('me.visit_help') }}</p>
          <p class="head">
            <input
              v-model.trim="passSiteCode"
              list="below"
              :aria-label="t('me.site')"
              :placeholder="t('me.site')"
              required
            />
            <button class="button">{{ t('me.get_pass') }}</button>
          </p>
          <datalist id="below">
            <option v-for="s in sitesBelow" :key="s.site" :value="s.site">{{ s.name }}</option>
          </datalist>
        </form>
      </ApprovalRequests>
    </div>
    <ConfirmDialog
      v-if="factorToRemove"
      :title="t('me.confirm_remove')"
      :confirm-label="t('me.remove')"
      :error="error"
      danger
      @confirmed="removeFactor"
      @cancel="factorToRemove = ''"
    />
    <ConfirmDialog
      v-if="confirmingNewCodes"
      :title="t('me.confirm_regenerate')"
      :confirm-label="t('me.regenerate')"
      :error="error"
      @confirmed="renewRecoveryCodes"
      @cancel="confirmingNewCodes = false"
    />
  </div>
</template>

<style scoped>
.mine {
  --side: 448px;
  --row: 40px;
}
.mine .list .top {
  padding-block: 13px;
  border-bottom: 1px solid var(--line);
}
form input {
  height: 30px;
}
</style>
