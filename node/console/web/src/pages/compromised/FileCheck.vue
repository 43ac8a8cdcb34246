<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import CheckAttachments from './CheckAttachments.vue'
import CheckProgramDialog from './CheckProgramDialog.vue'
import CheckResult from './CheckResult.vue'
import { checkLink, loadKeptChecks, reportLanguage, useCheckUpload } from './checks'
import type { CheckAnswer, CheckTarget, KeptCheck } from './checks'
import CheckTargetDialog from './CheckTargetDialog.vue'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { download, useAction, useLoad, type CallOptions } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import FilePicker from '../../parts/FilePicker.vue'
import Progress from '../../parts/Progress.vue'
import Tabs from '../../parts/Tabs.vue'
import { toast } from '../../toast'
import { useParam } from '../../url-state'
import { formatBytes } from '../../words/format'
import { displayName } from '../../words/node'
import { formatDateTime } from '../../words/time'
import { localizedWording } from '../../words/wording'

/**
 * Checks the logs or the capture of a suspect machine, and lists the checks that were kept. The URL's `id` opens a kept
 * check. Its `host` and `incident` name the page from which the user came, and are proposed when a result is kept.
 */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const id = useParam('id')
const fromHost = useParam('host')
const fromIncident = useParam('incident')
const params = () => ({ path: { id: id.value } })

const { data: list, error: listError } = useLoad(loadKeptChecks, { every: 30_000, watch: () => id.value })
async function loadKept(call: CallOptions) {
  if (!id.value) return undefined
  const query = { lang: reportLanguage() } as const
  return unwrap(client.GET('/api/v1/compromised/checks/{id}', { ...call, params: { ...params(), query } }))
}
const { data: loaded, error: keptError } = useLoad(loadKept, { watch: () => id.value })
const kept = computed(() => (loaded.value?.check.id === id.value ? loaded.value : undefined))

/** The result of the last upload, until it is kept. */
const fresh = shallowRef<CheckAnswer>()
const shown = computed(() => (id.value ? kept.value : fresh.value))
const fileName = ref('')
const upload = useCheckUpload()
const { run: runUpload, busy: isUploading, error: uploadError } = useAction()
const { run, busy, error } = useAction()
watch(
  () => route.fullPath,
  () => (error.value = ''),
)

function check(file: File) {
  id.value = ''
  fresh.value = undefined
  fileName.value = file.name
  if (file.size) void runUpload(async () => (fresh.value = await upload.check(file)))
  else uploadError.value = t('compromised.check.empty_file', { name: file.name })
}

function saveReport() {
  download(`${kept.value?.check.name ?? fileName.value}.html`, new Blob([shown.value!.report], { type: 'text/html' }))
}

const dialog = ref<'keep' | 'attach' | 'delete' | 'program'>()
const open = ({ id }: KeptCheck) => router.push(checkLink({ id }))
function showChanged(changed: KeptCheck) {
  loaded.value = { ...loaded.value!, check: changed }
  dialog.value = undefined
}
async function keep(target: CheckTarget) {
  const body = { token: fresh.value!.token!, ...target }
  await open(await unwrap(client.POST('/api/v1/compromised/checks', { body })))
  fresh.value = dialog.value = undefined
  toast(t('kept_checks.kept'))
}
const attachmentsRoute = '/api/v1/compromised/checks/{id}/attachments'
async function attach(body: CheckTarget) {
  showChanged(await unwrap(client.POST(attachmentsRoute, { params: params(), body })))
}
const detach = (query: CheckTarget) =>
  run(async () => showChanged(await unwrap(client.DELETE(attachmentsRoute, { params: { ...params(), query } }))))
const remove = () =>
  run(async () => {
    await unwrap(client.DELETE('/api/v1/compromised/checks/{id}', { params: params() }))
    dialog.value = undefined
    id.value = ''
  })

const columns = computed(() => [
  { label: t('kept_checks.checked'), width: '160px' },
  t('compromised.check.files'),
  t('kept_checks.result'),
  t('kept_checks.attached'),
  { label: t('kept_checks.who'), width: '120px' },
])
</script>

<template>
  <Tabs>
    <button v-if="shown" type="button" class="button small" @click="saveReport">
      {{ t('compromised.check.report') }}
    </button>
    <template v-if="kept">
      <button type="button" class="button small" @click="dialog = 'attach'">{{ t('kept_checks.attach') }}…</button>
      <button type="button" class="button small" @click="dialog = 'delete'">{{ t('kept_checks.delete') }}…</button>
    </template>
    <button v-if="!shown" type="button" class="button small" @click="dialog = 'program'">
      {{ t('kept_checks.program.get') }}…
    </button>
    <FilePicker v-if="!isUploading" @picked="check">{{ t('compromised.check.upload') }}</FilePicker>
    <button v-if="!id && fresh?.token" type="button" class="button small main" @click="dialog = 'keep'">
      {{ t('kept_checks.keep') }}…
    </button>
  </Tabs>
  <ContentSection v-if="isUploading || uploadError || keptError || listError || (error && !dialog)">
    <Progress
      v-if="isUploading"
      :title="t(`compromised.check.${upload.phase.value}`, { name: fileName })"
      :fraction="upload.fraction.value"
      @cancel="upload.cancel"
    />
    <ErrorMessage :text="uploadError || keptError || listError || error" />
  </ContentSection>
  <ContentSection v-if="kept" class="check-source">
    <p class="spread">
      <b translate="no">{{ kept.check.name }}</b>
      <RouterLink :to="checkLink({})">{{ t('kept_checks.all') }}</RouterLink>
    </p>
    <p class="note">
      {{ joinParts(formatDateTime(kept.check.checked), displayName(kept.check.who), formatBytes(kept.check.bytes)) }}
      ·
      <span class="mono">SM3 {{ kept.check.sm3 }}</span>
    </p>
    <p v-if="kept.check.hosts || kept.check.incidents" class="inline">
      <span class="second">{{ t('kept_checks.attached') }}</span>
      <CheckAttachments :check="kept.check" @detach="detach" />
    </p>
    <p v-if="kept.check.unlisted" class="warn">{{ t('kept_checks.unlisted', { n: kept.check.unlisted }) }}</p>
  </ContentSection>
  <ContentSection v-else-if="shown">
    <p class="spread">
      <span :class="fresh?.token ? 'second' : 'warn'">
        {{ t(fresh?.token ? 'kept_checks.not_kept' : 'kept_checks.too_large') }}
      </span>
      <button type="button" class="link" @click="fresh = undefined">{{ t('kept_checks.discard') }}</button>
    </p>
  </ContentSection>
  <CheckResult v-if="shown" :result="shown.result" />
  <ContentSection v-else-if="list?.length && (!id || keptError)" :title="t('kept_checks.all')">
    <p class="second">{{ t('compromised.check.help') }}</p>
    <DataTable v-slot="{ row }" class="checks" :columns :rows="list" row-key="id" @pick="open">
      <td>{{ formatDateTime(row.checked) }}</td>
      <td translate="no">
        <RouterLink class="plain" :to="checkLink({ id: row.id })" @click.stop>{{ row.name }}</RouterLink>
      </td>
      <td>
        {{ localizedWording(row.summary) }}
        <span v-if="!row.complete" class="warn">· {{ t('kept_checks.incomplete') }}</span>
      </td>
      <td><CheckAttachments :check="row" /></td>
      <td translate="no">{{ displayName(row.who) }}</td>
    </DataTable>
  </ContentSection>
  <EmptyState
    v-else-if="list && !isUploading && !id"
    :title="t('compromised.check.empty')"
    :help="t('compromised.check.help')"
  />
  <CheckTargetDialog
    v-if="dialog === 'keep' || dialog === 'attach'"
    :title="t(`kept_checks.${dialog}`)"
    :initial="{ host: fromHost, incident: fromIncident }"
    :required="dialog === 'attach'"
    :save="dialog === 'keep' ? keep : attach"
    @cancel="dialog = undefined"
  />
  <CheckProgramDialog v-if="dialog === 'program'" @close="dialog = undefined" />
  <ConfirmDialog
    v-if="dialog === 'delete'"
    :title="t('kept_checks.delete_title')"
    :consequences="[t('kept_checks.delete_help')]"
    :confirm-label="t('kept_checks.delete')"
    :error
    :ready="!busy"
    danger
    @confirmed="remove"
    @cancel="dialog = undefined"
  />
</template>

<style scoped>
td {
  padding-block: 8px;
  white-space: normal;
}
@media (max-width: 700px) {
  .checks :deep(thead) {
    display: none;
  }
  .checks td {
    display: block;
    height: auto;
    padding: 2px 16px;
  }
  .checks td:not(:last-child) {
    border: 0;
  }
}
</style>
