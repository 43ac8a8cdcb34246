<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ContentSection from '../../parts/ContentSection.vue'
import Progress from '../../parts/Progress.vue'
import { toast } from '../../toast'
import { nameOf } from '../../tree'
import { formatBytes, formatTime } from '../../words/format'
import { translateServerText } from '../../words/node'

/** The node's latest backups and its schedule. `eventsMissing` says why they lack logs and traffic events. */
defineProps<{ backups: Schemas['Backup'][]; eventsMissing?: string }>()
const emit = defineEmits<{ made: [] }>()
const { t } = useI18n()
const maxShown = 3
const hourNs = 3_600_000_000_000

const { data: schedule, reload } = useLoad((o) => unwrap(client.GET('/api/v1/backups/schedule', { ...o })))
const hours = computed(() => (schedule.value?.every_ns ?? 0) / hourNs)
const destination = computed(() => schedule.value?.dir ?? (schedule.value?.parent && nameOf(schedule.value.parent)))

const { run, busy, error } = useAction()
/** The directory of a single backup; undefined while its dialog is closed. */
const directory = ref<string>()
async function backUp() {
  await unwrap(client.POST('/api/v1/backups', { body: { to: directory.value ?? '' } }))
  directory.value = undefined
  toast(t('system.backed_up'))
  emit('made')
}

const draft = ref<{ hours: number; dir: string }>()
const openSchedule = () => (draft.value = { hours: hours.value, dir: schedule.value?.chosen_dir ?? '' })
watch([directory, draft], ([newDirectory, newDraft]) => {
  if (newDirectory === undefined && !newDraft) error.value = '' // the two dialogs share it
})
async function saveSchedule() {
  await unwrap(client.PUT('/api/v1/backups/schedule', { body: draft.value! }))
  draft.value = undefined
  await reload()
}
</script>

<template>
  <ContentSection class="backups" :title="t('system.backups')">
    <template #end>
      <button class="link" @click="directory = ''">{{ t('system.back_up_now') }}…</button>
    </template>
    <p v-if="schedule" class="schedule">
      {{ hours ? t('system.backup_schedule', { hours, destination }) : t('system.no_schedule') }}
      <span v-if="schedule.fixed_by" class="second">{{ t(`system.schedule_by_${schedule.fixed_by}`) }}</span>
      <button v-else class="link" @click="openSchedule">{{ t('system.change_schedule') }}…</button>
    </p>
    <dl v-for="b in backups.slice(0, maxShown)" :key="b.note" :title="b.note">
      <dt>{{ formatTime(b.at) }}</dt>
      <dd>
        {{ t('system.backup_contents', { size: formatBytes(b.state_bytes), n: b.segments }) }}
        <span v-if="b.on_data_disk" class="bad">{{ t('system.on_data_disk') }}</span>
      </dd>
    </dl>
    <p v-if="!backups.length" class="second">{{ t('system.no_backup') }}</p>
    <p v-else-if="eventsMissing" class="second">{{ translateServerText(eventsMissing) }}</p>
    <ConfirmDialog
      v-if="directory !== undefined"
      :title="t('system.backup_title')"
      :confirm-label="t('system.back_up_now')"
      :ready="!busy"
      :error
      @confirmed="run(backUp)"
      @cancel="directory = undefined"
    >
      <label class="labelled">
        {{ t('system.directory') }}
        <input v-model.trim="directory" :placeholder="destination" :required="!destination" />
      </label>
      <Progress v-if="busy" :title="t('system.copying')" />
    </ConfirmDialog>
    <ConfirmDialog
      v-if="draft"
      :title="t('system.change_schedule')"
      :confirm-label="t('system.save_schedule')"
      :ready="!busy"
      :error
      @confirmed="run(saveSchedule)"
      @cancel="draft = undefined"
    >
      <label class="labelled">
        {{ t('system.backup_hours') }}
        <input v-model.number="draft.hours" type="number" min="1" max="168" required />
      </label>
      <label class="labelled">
        {{ t('system.directory') }}
        <input v-model.trim="draft.dir" />
      </label>
    </ConfirmDialog>
  </ContentSection>
</template>

<style scoped>
.schedule {
  overflow-wrap: anywhere;
}
dl {
  display: flex;
  justify-content: space-between;
  gap: 12px;
}
dd {
  text-align: end;
}
dd span {
  display: block;
}
</style>
