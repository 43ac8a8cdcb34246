<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import SiteTableRemarks from './SiteTableRemarks.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { toCsv } from '../../csv'
import { download, readAsBase64 } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import ImportDialog from '../../parts/ImportDialog.vue'
import { usePreview } from '../../preview'
import { toast } from '../../toast'
import { formatTime } from '../../words/format'
import { translateServerText } from '../../words/server-text'

/** Imports a table of sites. It shows a preview first, and then the command for each site that has not joined. */
type Request = Omit<Schemas['SiteTableRequest'], 'content'>
type Result = Schemas['SiteTableResult']
type Site = Result['sites'][number]

const { file } = defineProps<{ file: File }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const content = readAsBase64(file)
const prune = ref(false)
const result = shallowRef<Result>()
const invited = computed(() => result.value?.sites.filter((s) => s.invitation) ?? [])

const send = async (request: Request) =>
  unwrap(client.POST('/api/v1/site-table', { body: { ...request, content: await content } }))
const preview = usePreview(
  (): Request => ({ prune: prune.value }),
  (request) => send({ ...request, trial: true }),
)
async function store(request: Request) {
  result.value = await send(request)
  emit('done')
}

function countSites({ sites }: Result) {
  const count = (action: string) => sites.filter((s) => s.action === action).length
  const changed = sites.filter((s) => s.changes_settings).length
  return { invited: count('invited'), kept: count('kept'), joined: count('joined'), changed }
}
// Other users of a machine can see a command's arguments.
const commandOf = (s: Site) => `fengsui setup --invite - <<END\n${s.invitation}\nEND`
async function copy(s: Site) {
  await navigator.clipboard.writeText(commandOf(s))
  toast(t('site_table.copied', { name: s.name }))
}
function save() {
  const headings = ['code', 'site', 'expires', 'command'].map((name) => t(`site_table.column.${name}`))
  const rows = invited.value.map((s) => [s.site, s.name, formatTime(s.expires!), commandOf(s)])
  download('invitations.csv', new Blob([toCsv([headings, ...rows])], { type: 'text/csv' }))
}
</script>

<template>
  <ConfirmDialog
    v-if="result"
    class="result"
    :title="file.name"
    :confirm-label="t(invited.length ? 'site_table.download' : 'word.close')"
    :cancel-label="t('word.close')"
    @confirmed="invited.length ? save() : emit('close')"
    @cancel="emit('close')"
  >
    <p role="status">{{ t('site_table.counts', countSites(result)) }}</p>
    <SiteTableRemarks :result />
    <template v-if="invited.length">
      <p class="second">{{ t('site_table.hand_out') }}</p>
      <div class="invitations">
        <DataTable v-slot="{ row: s }" :rows="invited" row-key="site">
          <td translate="no">{{ s.name }}</td>
          <td class="second">{{ s.site }}</td>
          <td class="second">{{ t('site_table.until', { time: formatTime(s.expires!) }) }}</td>
          <td>
            <button type="button" class="button small" @click="copy(s)">{{ t('site_table.copy') }}</button>
          </td>
        </DataTable>
      </div>
    </template>
  </ConfirmDialog>
  <ImportDialog
    v-else
    v-model:columns="preview.columns"
    :title="file.name"
    :confirm-label="t('site_table.confirm')"
    :preview
    :storable="!!preview.answer?.sites.length"
    :danger="prune"
    :store
    @close="emit('close')"
  >
    <template #default="{ answer }">
      <ErrorMessage v-if="answer.refusal" :text="t('imports.rejected', { why: translateServerText(answer.refusal) })" />
      <p v-else>{{ t('site_table.counts', countSites(answer)) }}</p>
      <SiteTableRemarks :result="answer" />
      <label v-if="answer.absent" class="inline">
        <input v-model="prune" type="checkbox" />
        {{ t('site_table.prune') }}
      </label>
    </template>
  </ImportDialog>
</template>

<style scoped>
dialog.result {
  width: 640px;
  white-space: normal;
}
.invitations {
  max-height: 40vh;
  overflow: auto;
}
</style>
