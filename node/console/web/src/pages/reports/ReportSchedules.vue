<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'
import { formatDateTime } from '../../words/time'
import { localizedWording } from '../../words/wording'

type Schedule = Schemas['ReportSchedule']
type Kind = Schedule['every']
type Settings = { every: Kind; day: number; time: string; unit: string }

/** The times at which the site drafts its reports, and the dialog that sets one. */
defineProps<{ units: { id?: string; name: string }[] }>()
const { t, locale } = useI18n()
const route = '/api/v1/report-schedules'
const { data: schedules, error: loadError, reload } = useLoad((o) => unwrap(client.GET(route, o)), { every: 60_000 })
const { run, busy, error } = useAction()

/** The number of days from which each kind of report can choose. */
const dayCounts: Record<Kind, number> = { day: 1, week: 7, month: 28, half: 28, year: 28 }

function describeDay(every: Kind, day: number) {
  // 2024 began on a Monday.
  const weekday = new Date(2024, 0, day).toLocaleDateString(locale.value, {
    weekday: locale.value === 'zh' ? 'short' : 'long',
  })
  return t(`report_schedules.on.${every}`, { day, weekday })
}
const nameOf = (s: Schedule) => joinParts(t(`report_schedules.kind.${s.every}`), s.unit?.name)
const settingsOf = ({ every, day, time, unit }: Schedule): Settings => ({ every, day, time, unit: unit?.id ?? '' })
const findSchedule = (every: Kind, unit: string) =>
  schedules.value?.find((s) => s.every === every && (s.unit?.id ?? '') === unit)

/** The settings in the open dialog. */
const form = ref<Settings>()
const isNew = ref(false)
const replaces = computed(() => isNew.value && form.value && findSchedule(form.value.every, form.value.unit))
function edit(schedule?: Schedule) {
  error.value = ''
  isNew.value = !schedule
  const every = findSchedule('week', '') ? 'month' : 'week'
  form.value = schedule ? settingsOf(schedule) : { every, day: 1, time: '08:00', unit: '' }
}
async function store(body: Settings) {
  await unwrap(client.POST(route, { body }))
  await reload()
}
const save = () =>
  run(async () => {
    await store(form.value!)
    form.value = undefined
  })
const remove = (schedule: Schedule) =>
  run(async () => {
    await unwrap(client.DELETE('/api/v1/report-schedules/{id}', { params: { path: { id: schedule.id! } } }))
    toast(t('report_schedules.removed', { name: nameOf(schedule) }), () => store(settingsOf(schedule)))
    await reload()
  })
</script>

<template>
  <ContentSection class="schedules" :title="t('report_schedules.title')">
    <template #end>
      <button class="button small" @click="edit()">{{ t('report_schedules.add') }}…</button>
    </template>
    <p v-if="schedules?.length === 0" class="second">{{ t('report_schedules.none') }}</p>
    <p v-for="s in schedules" :key="s.id" class="schedule">
      <b>{{ nameOf(s) }}</b>
      <span>{{ describeDay(s.every, s.day) }} {{ s.time }}</span>
      <span class="second">{{ t('report_schedules.next', { at: formatDateTime(s.next!) }) }}</span>
      <span v-if="s.failure" class="warn">
        {{ t('report_schedules.failure', { why: localizedWording(s.failure) }) }}
      </span>
      <button class="link" @click="edit(s)">{{ t('report_schedules.change') }}…</button>
      <button class="link" @click="remove(s)">{{ t('report_schedules.remove') }}</button>
    </p>
    <ErrorMessage :text="loadError || (form ? '' : error)" />
    <ConfirmDialog
      v-if="form"
      :title="t('report_schedules.title')"
      :confirm-label="t('report_schedules.save')"
      :error
      :ready="!busy"
      @confirmed="save"
      @cancel="form = undefined"
    >
      <p class="second">{{ t('report_schedules.help') }}</p>
      <label class="labelled">
        {{ t('report_schedules.report') }}
        <select v-model="form.every" name="every" :disabled="!isNew" @change="form.day = 1">
          <option v-for="(_, kind) in dayCounts" :key="kind" :value="kind">
            {{ t(`report_schedules.kind.${kind}`) }}
          </option>
        </select>
      </label>
      <label v-if="units.length" class="labelled">
        {{ t('periodic.report_for') }}
        <select v-model="form.unit" name="unit" :disabled="!isNew">
          <option value="">{{ t('periodic.whole_site') }}</option>
          <option v-for="u in units" :key="u.id" :value="u.id">{{ u.name }}</option>
        </select>
      </label>
      <label v-if="dayCounts[form.every] > 1" class="labelled">
        {{ t('report_schedules.day') }}
        <select v-model="form.day" name="day">
          <option v-for="day in dayCounts[form.every]" :key="day" :value="day">
            {{ describeDay(form.every, day) }}
          </option>
        </select>
      </label>
      <label class="labelled">
        {{ t('report_schedules.time') }}
        <input v-model="form.time" name="time" type="time" required />
      </label>
      <p v-if="replaces" class="warn">{{ t('report_schedules.replaces') }}</p>
    </ConfirmDialog>
  </ContentSection>
</template>

<style scoped>
.schedules {
  border-bottom: 1px solid var(--line);
}
.schedule {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px 16px;
}
.link {
  min-height: 24px;
}
</style>
