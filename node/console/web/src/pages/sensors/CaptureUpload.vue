<script setup lang="ts">
import { onBeforeUnmount, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import BlindSpots from './BlindSpots.vue'
import { checkCaptureFile, uploadCapture } from './upload'
import { unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import FilePicker from '../../parts/FilePicker.vue'
import Progress from '../../parts/Progress.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatBytes, formatTime, formatCount } from '../../words/format'
import { formatDateTime } from '../../words/time'

/**
 * Uploads a packet capture file, and replays it through the node's detection. In the result, `cut_off` means that the
 * file ends inside a packet, and `hints` lists the reasons why attacks may have been missed.
 */
const emit = defineEmits<{ done: [Schemas['Replay']] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const name = ref('')
const progress = ref(0)
const result = shallowRef<Schemas['Replay']>()
let controller: AbortController | undefined
const cancel = () => controller?.abort()
onBeforeUnmount(cancel)

async function upload(file: File) {
  const { signal } = (controller = new AbortController())
  name.value = file.name
  progress.value = 0
  result.value = undefined
  const refusal = await checkCaptureFile(file)
  if (refusal) {
    error.value = t(`upload.${refusal}`, { name: file.name, size: formatBytes(file.size) })
    return
  }
  try {
    result.value = (await unwrap(uploadCapture(file, signal, (p) => (progress.value = p)))) as Schemas['Replay']
  } catch (e) {
    if (!signal.aborted) throw e
    error.value = t('upload.cancelled')
    return
  }
  if (result.value.state !== 'done')
    error.value = t('upload.read_error', { why: result.value.error || result.value.state })
  emit('done', result.value)
}
</script>

<template>
  <ContentSection class="capture-upload" :title="t('upload.title')">
    <template #end>
      <FilePicker v-if="hasRight('system') && !busy" @picked="(file) => run(() => upload(file))">
        {{ t('upload.choose_file') }}
      </FilePicker>
    </template>
    <p class="second">{{ t(hasRight('system') ? 'upload.help' : 'upload.role_required') }}</p>
    <Progress v-if="busy" :title="t('upload.uploading', { name })" :fraction="progress" @cancel="cancel" />
    <ErrorMessage :text="error" />
    <div v-if="result" class="result" role="status">
      <p class="spread">
        <b>
          {{
            t('upload.done', {
              name,
              packets: formatCount(result.packets),
              flows: formatCount(result.flows),
              alerts: formatCount(result.alerts),
            })
          }}
        </b>
        <RouterLink
          v-if="result.alerts && hasRight('alerts')"
          :to="{ path: '/alerts', query: { from: result.started } }"
        >
          {{ t('upload.alerts') }}
        </RouterLink>
      </p>
      <p v-if="result.first_packet && result.last_packet" class="second">
        {{
          t('upload.time_range', {
            first: formatDateTime(result.first_packet),
            last: formatDateTime(result.last_packet),
            at: formatTime(result.started),
          })
        }}
      </p>
      <p v-if="result.cut_off" class="warn">{{ t('upload.cut') }}</p>
      <BlindSpots :spots="result.hints" />
    </div>
  </ContentSection>
</template>

<style scoped>
.result {
  margin-top: 8px;
  overflow-wrap: anywhere;
}
</style>
