<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toBeijingTime, formatTime } from '../../words/format'
import { handlePendingApproval, parseBeijingTime, formatRoles } from './people'
import CheckboxGroup from './CheckboxGroup.vue'

/**
 * Lists the admissions of this site. An admission lets a user of a site above log in here, with given roles and until a
 * given time. An admission without a name lets in any user who holds one of those roles at that site.
 */
const { parent } = defineProps<{ parent: string; roles: string[] }>()
const { t } = useI18n()
const { run, error } = useAction()
const { data: admissions, reload } = useLoad((o) => unwrap(client.GET('/api/v1/admissions', o)), { every: 10_000 })
const form = ref<{ site: string; name: string; roles: string[]; until: string }>()
/** By default, an admission lasts for one work shift of eight hours. */
const shiftMs = 8 * 3_600_000

const openForm = () =>
  (form.value = { site: parent, name: '', roles: [], until: toBeijingTime(Date.now() + shiftMs).slice(0, 16) })
async function admit() {
  const body = { ...form.value!, until: parseBeijingTime(form.value!.until) }
  // The form also closes if the request has to wait for a second person's approval.
  if (await run(() => unwrap(client.POST('/api/v1/admissions', { body })).catch(handlePendingApproval).then(reload)))
    form.value = undefined
}
const endAdmission = (id = '') =>
  run(() => unwrap(client.DELETE('/api/v1/admissions/{id}', { params: { path: { id } } })).then(reload))
</script>

<template>
  <header class="head">
    <h2 class="region">{{ t('visitors.title') }}</h2>
    <span class="note clip">{{ t('visitors.help') }}</span>
    <button v-if="hasRight('users')" class="link end" @click="openForm">{{ t('visitors.grant') }}…</button>
  </header>
  <DataTable v-if="admissions?.length" v-slot="{ row: a }" :rows="admissions" row-key="id">
    <td>{{ a.name || t('visitors.anyone_with_role') }}</td>
    <td>{{ formatRoles(a.roles) }}</td>
    <td class="second">{{ a.site }}</td>
    <td class="second">{{ t('users.expires_at', { at: formatTime(a.until) }) }}</td>
    <td class="number">
      <button v-if="hasRight('users')" class="button small" @click="endAdmission(a.id)">
        {{ t('visitors.revoke') }}
      </button>
    </td>
  </DataTable>
  <p v-else class="nothing">{{ t('visitors.none') }}</p>
  <ConfirmDialog
    v-if="form"
    :title="t('visitors.grant')"
    :confirm-label="t('visitors.grant')"
    :error="error"
    @confirmed="admit"
    @cancel="form = undefined"
  >
    <label class="labelled">
      {{ t('visitors.site') }}
      <input v-model.trim="form.site" required />
    </label>
    <label class="labelled">
      {{ t('visitors.name') }}
      <input v-model.trim="form.name" />
    </label>
    <CheckboxGroup v-model="form.roles" :title="t('users.roles')" :values="roles" label-group="users.role" />
    <label class="labelled">
      {{ t('visitors.until') }}
      <input v-model="form.until" type="datetime-local" required />
    </label>
  </ConfirmDialog>
  <ErrorMessage v-else :text="error" />
</template>
