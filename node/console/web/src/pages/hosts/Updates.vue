<script setup lang="ts">
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import EmptyState from '../../parts/EmptyState.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import Meter from '../../parts/Meter.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { handlePendingApproval } from '../people/people'
import RegisterUpdateDialog from './RegisterUpdateDialog.vue'
import { severityLevel, splitItems, minuteNs } from './hosts'
import { translateServerText } from '../../words/node'

/**
 * Lists the patches and library updates for hosts, with the progress of each.
 *
 * A pushed update goes to a few `first` hosts (the state "trial"), and then to all hosts ("general"). `to` is the
 * version that it installs, and `why` is the reason if it was halted. `declines` counts the hosts whose owners install
 * updates themselves. `first` is keyed by host. An update without a `file` is only an announcement, and cannot be
 * pushed. Registering, pushing, halting and withdrawing need the right "issue", the right to issue policies.
 */
type Update = Schemas['FleetProgress']
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/fleet/updates', o)), { every: 2000 })
const { run, error: actionError } = useAction()
const registering = ref(false)
const pendingAction = ref<{ action: 'push' | 'withdraw'; update: Update }>()
/** The hosts that get an update first, and how long they are watched before the others get it. */
const form = reactive({ firstHosts: '', soakMinutes: 30 })
const requestOptions = (u: Update) => ({ params: { path: { id: u.id! } } })
const calls = {
  push: (u: Update) =>
    unwrap(
      client.POST('/api/v1/fleet/updates/{id}/push', {
        ...requestOptions(u),
        body: { first: splitItems(form.firstHosts), soak_ns: form.soakMinutes * minuteNs },
      }),
    ),
  halt: (u: Update) => unwrap(client.DELETE('/api/v1/fleet/updates/{id}/push', requestOptions(u))),
  withdraw: (u: Update) => unwrap(client.DELETE('/api/v1/fleet/updates/{id}', requestOptions(u))),
}
async function performAction(action: keyof typeof calls, update: Update) {
  if (await run(() => calls[action](update).catch(handlePendingApproval).then(reload))) pendingAction.value = undefined
}
</script>

<template>
  <div class="bar">
    <slot />
    <button v-if="hasRight('issue')" class="button small push" @click="registering = true">
      {{ t('hosts.publish') }}
    </button>
  </div>
  <ErrorMessage :text="error || (pendingAction ? '' : actionError)" />
  <table v-if="data?.length" class="list">
    <thead>
      <tr>
        <th v-for="c in ['update', 'severity', 'state', 'progress']" :key="c" :class="`of-${c}`">
          {{ t(`hosts.column.${c}`) }}
        </th>
        <td v-if="hasRight('issue')" class="of-acts" />
      </tr>
    </thead>
    <tbody>
      <tr v-for="u in data" :key="u.id" class="update">
        <td>
          {{ u.name }} {{ u.to }}
          <p class="note">
            {{ [t(`hosts.kind.${u.kind}`), u.system, u.note, ...(u.fixes ?? [])].filter(Boolean).join(' · ') }}
          </p>
        </td>
        <td><SeverityIcon :severity="severityLevel(u.severity)" show-label /></td>
        <td>
          <span :class="{ bad: u.state === 'halted' }">{{ t(`hosts.stage.${u.state}`) }}</span>
          <p v-if="u.first" class="note">
            {{ u.why || t('hosts.canary_list', { hosts: Object.keys(u.first).join(', ') }) }}
          </p>
          <p v-else-if="!u.file" class="note">{{ t('hosts.no_file') }}</p>
        </td>
        <td>
          <!-- The link lists the hosts that lack this update. -->
          <RouterLink :to="{ query: { lacks: u.id } }">{{ t('hosts.progress', { ...u }) }}</RouterLink>
          <Meter :fraction="u.done / (u.done + u.pending + u.declines + u.failed)" tone="accent" />
          <p v-for="f in u.failures" :key="f.host" class="note bad">{{ f.host }}: {{ translateServerText(f.error) }}</p>
        </td>
        <td v-if="hasRight('issue')" class="number">
          <span class="inline">
            <button
              v-if="u.state === 'trial' || u.state === 'general'"
              class="button small"
              @click="performAction('halt', u)"
            >
              {{ t('hosts.halt') }}
            </button>
            <button v-else-if="u.file" class="button small" @click="pendingAction = { action: 'push', update: u }">
              {{ t('hosts.push') }}
            </button>
            <button class="button small" @click="pendingAction = { action: 'withdraw', update: u }">
              {{ t('hosts.withdraw') }}
            </button>
          </span>
        </td>
      </tr>
    </tbody>
  </table>
  <EmptyState v-else-if="data" :title="t('hosts.no_updates')" :help="t('hosts.publish_help')" />
  <RegisterUpdateDialog v-if="registering" @created="reload" @close="registering = false" />
  <ConfirmDialog
    v-if="pendingAction"
    :title="`${t(`hosts.${pendingAction.action}`)} ${pendingAction.update.name} ${pendingAction.update.to}`"
    :consequences="[t(`hosts.${pendingAction.action}_then`), t('hosts.no_rollback')]"
    :confirm-label="t(`hosts.${pendingAction.action}`)"
    :error="actionError"
    @confirmed="performAction(pendingAction.action, pendingAction.update)"
    @cancel="pendingAction = undefined"
  >
    <template v-if="pendingAction.action === 'push'">
      <label class="labelled">
        {{ t('hosts.first') }}
        <input v-model="form.firstHosts" />
      </label>
      <label class="labelled">
        {{ t('hosts.observation_minutes') }}
        <input v-model.number="form.soakMinutes" type="number" min="0" max="10080" required />
      </label>
    </template>
  </ConfirmDialog>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
<style scoped>
.of-severity {
  width: 110px;
}
.list .of-acts {
  width: 180px;
  height: auto;
}
</style>
