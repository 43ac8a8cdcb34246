<script setup lang="ts">
import { Lock } from '@lucide/vue'
import { ref } from 'vue'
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

/** The user's own account: authentication factors, sessions and API tokens. */
const { t } = useI18n()
const { run, error } = useAction()
const changes = ref(0) // password changes, which end sessions and tokens
const { data: sessions, reload } = useLoad((o) => unwrap(client.GET('/api/v1/me/sessions', o)), {
  every: 10_000,
  watch: () => changes.value,
})
const openForm = ref<'password' | 'factor'>()
const factorToRemove = ref('')
const renewing = ref(false)
const secret = ref<{ title: string; lines: string[] }>()
const site = ref('')

const showSecret = (title: string, lines: string[]) => (secret.value = lines.length ? { title, lines } : undefined)
function finishForm(codes: string[] = []) {
  toast(t(`me.did.${openForm.value}`))
  showSecret('welcome.recovery_help', codes)
  openForm.value = undefined
  changes.value++
}
const endSession = (id: string) =>
  run(() => unwrap(client.DELETE('/api/v1/me/sessions/{id}', { params: { path: { id } } })).then(reload))
const createVisitorPass = () =>
  run(async () =>
    showSecret('me.pass_made', [(await unwrap(client.POST('/api/v1/me/passes', { body: { site: site.value } }))).pass]),
  )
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
    renewing.value = false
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
      <ErrorMessage v-if="!factorToRemove && !renewing" :text="error" />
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
            <td class="second">{{ t('me.bound', { at: formatTime(f.added) }) }}</td>
            <td class="second">{{ f.name }}</td>
            <td class="number">
              <button v-if="session.me.factors.length > 1" class="button small" @click="factorToRemove = f.id">
                {{ t('me.drop') }}…
              </button>
            </td>
          </tr>
          <tr>
            <td>{{ t('factor.recovery') }}</td>
            <td colspan="2" :class="session.me.recovery_codes < 3 ? 'warn' : 'second'">
              {{ t('me.codes', { n: session.me.recovery_codes }) }}
            </td>
            <td class="number">
              <button class="button small" @click="renewing = true">{{ t('me.renew') }}…</button>
            </td>
          </tr>
        </tbody>
      </table>
      <header class="head">
        <h2 class="region">{{ t('me.sessions') }}</h2>
        <span class="note clip">{{ t('me.sessions_help', session.me.rules) }}</span>
      </header>
      <DataTable v-slot="{ row: s }" :rows="sessions" row-key="id">
        <td>{{ s.from }}</td>
        <td class="second">{{ describeFactors(s.factors) }}</td>
        <td class="second">{{ formatTime(s.began) }} – {{ formatTime(s.until) }}</td>
        <td class="number">
          <span v-if="s.this" class="second">{{ t('me.this') }}</span>
          <button v-else class="button small" @click="endSession(s.id)">{{ t('me.end') }}</button>
        </td>
      </DataTable>
      <Tokens
        v-if="!session.me.source"
        :key="changes"
        :rights="session.me.rights"
        @created="showSecret('me.token_made', [$event])"
      />
    </div>
    <div class="side">
      <div v-if="secret" class="block"><OneTimeSecret :title="t(secret.title)" :lines="secret.lines" /></div>
      <section v-if="openForm" class="block">
        <header class="head">
          <h2 class="region">{{ t(`me.${openForm}`) }}</h2>
          <button class="link end" @click="openForm = undefined">{{ t('word.cancel') }}</button>
        </header>
        <NewPassword v-if="openForm === 'password'" @set="finishForm" />
        <BindFactor v-else @bound="finishForm" />
      </section>
      <ApprovalRequests>
        <section class="block">
          <h2 class="region">{{ t('me.rights') }}</h2>
          <p class="second">
            {{ formatList(session.me.rights.map((r) => translateValue('users.right', r))) || t('word.none') }}
          </p>
        </section>
        <form
          v-if="session.me.source !== 'above' && (tree.root?.children.length || hasRight('audit'))"
          class="block"
          @submit.prevent="createVisitorPass"
        >
          <h2 class="region">{{ t('me.visit') }}</h2>
          <p class="second">{{ t('me.visit_help') }}</p>
          <p class="head">
            <input v-model.trim="site" list="below" :aria-label="t('me.site')" :placeholder="t('me.site')" required />
            <button class="button">{{ t('me.pass') }}</button>
          </p>
          <datalist id="below">
            <option v-for="s in allSites().slice(1)" :key="s.site" :value="s.site">{{ s.name }}</option>
          </datalist>
        </form>
      </ApprovalRequests>
    </div>
    <ConfirmDialog
      v-if="factorToRemove"
      :title="t('me.drop_ask')"
      :confirm-label="t('me.drop')"
      :error="error"
      danger
      @confirmed="removeFactor"
      @cancel="factorToRemove = ''"
    />
    <ConfirmDialog
      v-if="renewing"
      :title="t('me.renew_ask')"
      :confirm-label="t('me.renew')"
      :error="error"
      @confirmed="renewRecoveryCodes"
      @cancel="renewing = false"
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
