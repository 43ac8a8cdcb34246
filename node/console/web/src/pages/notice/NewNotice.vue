<script setup lang="ts">
import { onMounted, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import ActPanel from './ActPanel.vue'
import VulnerabilityList from './VulnerabilityList.vue'
import { act, type ActRequest } from './notice'
import ValueList from './ValueList.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { readAsBase64, useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import FilePicker from '../../parts/FilePicker.vue'
import PageHeader from '../../parts/PageHeader.vue'
import Progress from '../../parts/Progress.vue'
import SideSection from '../../parts/SideSection.vue'
import { translateServerText } from '../../words/server-text'
import { formatDateTime } from '../../words/time'
import PageLayout from '../compromised/PageLayout.vue'

/** Reads a pasted or dropped notice, and starts the one act on it. */
const { t } = useI18n()
const router = useRouter()
const maxFileBytes = 32 << 20
const typingPauseMs = 300

const input = ref<HTMLTextAreaElement>()
onMounted(() => input.value?.focus())
const text = ref('')
const fileError = ref('')
const documentNumber = ref('')
/** What is previewed. It is undefined while the user types, so that no act can use an older text. */
const source = shallowRef<Schemas['NoticeSource']>()
let timer = 0
onScopeDispose(() => clearTimeout(timer))

function readText() {
  clearTimeout(timer)
  source.value = undefined
  fileError.value = ''
  if (text.value.trim()) timer = window.setTimeout(() => (source.value = { text: text.value }), typingPauseMs)
}
async function readFile(file: File) {
  text.value = ''
  readText()
  if (file.size > maxFileBytes) fileError.value = t('notice.too_large')
  else source.value = { file: { name: file.name, content: await readAsBase64(file) } }
}
function dropFile(event: DragEvent) {
  const file = event.dataTransfer?.files[0]
  if (!file) return
  event.preventDefault()
  void readFile(file)
}

const {
  data: preview,
  error,
  busy,
  reload,
} = useLoad(async (o) => {
  const body = source.value
  return body && unwrap(client.POST('/api/v1/received-notices/preview', { ...o, body }))
})
watch(source, () => {
  preview.value = undefined
  void reload()
})
const ticked = ref<string[]>([])
watch(preview, (fresh) => {
  ticked.value = fresh?.values.filter((v) => v.ticked).map((v) => v.value) ?? []
  documentNumber.value = fresh?.document_number ?? ''
})

async function submit(request: ActRequest) {
  const body = { ...source.value, document_number: documentNumber.value }
  const { number } = await unwrap(client.POST('/api/v1/received-notices', { body }))
  await act(number, request)
  await router.replace(`/notice/${number}`)
}
</script>

<template>
  <PageLayout :side="t('notice.act.title')" @dragover.prevent @drop="dropFile">
    <template #header>
      <PageHeader :title="t('notice.new')" :crumbs="[{ text: t('notice.all'), to: '/warnings' }]">
        <bdi v-if="preview" translate="no">{{ joinParts(preview.title, preview.document_number, preview.issuer) }}</bdi>
        <template v-else>{{ t('notice.help') }}</template>
        <span v-if="preview?.due" class="due">{{ t('notice.due', { time: formatDateTime(preview.due) }) }}</span>
      </PageHeader>
    </template>
    <ContentSection>
      <label class="labelled">
        {{ t('notice.paste') }}
        <textarea ref="input" v-model="text" name="notice" :rows="preview ? 4 : 12" @input="readText" />
      </label>
      <p class="inline file">
        <FilePicker @picked="readFile">{{ t('notice.pick') }}</FilePicker>
        <bdi v-if="source?.file" translate="no">{{ source.file.name }}</bdi>
        <span v-else class="note">{{ t('notice.formats') }}</span>
      </p>
      <label v-if="preview" class="labelled">
        {{ t('notice.document_number') }}
        <input v-model.trim="documentNumber" name="document_number" maxlength="100" autocomplete="off" />
      </label>
      <ErrorMessage :text="fileError || error" />
      <p v-if="preview?.warning" class="warn">{{ translateServerText(preview.warning) }}</p>
      <Progress v-if="busy && source" :title="t('notice.reading')" />
    </ContentSection>
    <template v-if="preview">
      <ValueList v-model="ticked" :values="preview.values" />
      <VulnerabilityList :vulnerabilities="preview.vulnerabilities" />
    </template>
    <template #side>
      <ActPanel v-if="preview" :preview :ticked :submit />
      <SideSection v-else :title="t('notice.act.title')">
        <p class="second">{{ t('notice.act.empty') }}</p>
      </SideSection>
    </template>
  </PageLayout>
</template>

<style scoped>
.due {
  margin-left: 10px;
}
.file {
  flex-wrap: wrap;
}
</style>
