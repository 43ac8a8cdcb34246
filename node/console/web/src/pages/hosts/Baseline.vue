<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatCount } from '../../words/format'
import { localized } from '../dispatch/dispatch'
import { severityLevel } from './hosts'

/**
 * Lists the configuration checks for hosts, with the most frequently failed first. In a check, `mend` is the line or
 * command that fixes a failure, and `clause` is its requirement in GB/T 22239. `own` marks the checks that this site
 * has written in YAML. `data.checked` counts the hosts on which each check has run.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/fleet/baseline', o)), { every: 10_000 })
const rows = computed(() =>
  data.value?.checks
    .map((c) => ({ ...c, failing: data.value?.failing[c.id] ?? 0 }))
    .sort((a, b) => b.failing - a.failing),
)
const { run, error: actionError } = useAction()
/** A copy of `data.own`, the YAML document with this site's checks, while the user edits it. */
const draft = ref<Schemas['FleetOwnChecks']>()
const example =
  'skip: [umask]\nchecks:\n- id: banner\n  severity: low\n  title: {zh: 有登录提示, en: A banner}\n  files: [/etc/ssh/sshd_config]\n  has: ^Banner'
async function save(body: Schemas['FleetOwnChecks']) {
  const saved = await run(() => unwrap(client.PUT('/api/v1/fleet/baseline', { body })).then(reload))
  if (saved) draft.value = undefined
}
const columns = computed(() => [
  t('hosts.column.check'),
  t('hosts.column.remediation'),
  { label: t('hosts.column.clause'), width: '120px' },
  { label: t('hosts.column.severity'), width: '120px' },
  { label: t('hosts.column.failing'), width: '120px', number: true },
])
</script>

<template>
  <div class="bar">
    <slot />
    <button v-if="data && hasRight('issue')" class="button small push" @click="draft = { ...data.own }">
      {{ t('hosts.custom_checks') }}
    </button>
  </div>
  <ErrorMessage :text="error" />
  <DataTable v-slot="{ row: c }" class="list" :columns :rows row-key="id">
    <td>
      {{ localized(c.title) }}
      <p class="note mono">{{ c.id }}</p>
    </td>
    <td class="mono second">{{ c.mend }}</td>
    <td class="second">{{ c.own ? t('hosts.custom_checks') : c.clause }}</td>
    <td><SeverityIcon :severity="severityLevel(c.severity)" show-label /></td>
    <td class="number">
      <RouterLink v-if="c.failing" :to="{ query: { fails: c.id } }">{{ formatCount(c.failing) }}</RouterLink>
      <span v-else class="note">{{ data?.checked[c.id] ? 0 : t('hosts.not_applicable') }}</span>
    </td>
  </DataTable>
  <ConfirmDialog
    v-if="draft"
    :title="t('hosts.custom_checks')"
    :consequences="[t('hosts.custom_checks_help')]"
    :confirm-label="t('hosts.save')"
    :error="actionError"
    @confirmed="save(draft)"
    @cancel="draft = undefined"
  >
    <textarea v-model="draft.text" class="mono" rows="14" spellcheck="false" aria-label="YAML" :placeholder="example" />
  </ConfirmDialog>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
