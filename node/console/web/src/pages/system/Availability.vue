<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { serverTime } from '../../clock'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toBeijingTime } from '../../words/format'

/**
 * The site's availability by month, and its maintenance windows. Downtime is planned if it lies in such a window, and
 * unplanned otherwise. Both kinds lower the percentage.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/availability', { ...o })), { every: 60_000 })
const rows = computed(() =>
  data.value?.months.length
    ? [{ ...data.value.year, month: t('availability.last_12_months') }, ...data.value.months]
    : [],
)
const columns = computed(() => [
  t('availability.month'),
  ...['percent', 'planned', 'unplanned', 'target'].map((h) => ({ label: t(`availability.${h}`), number: true })),
])
const twoDigits = (n: number) => String(Math.floor(n)).padStart(2, '0')
const formatSeconds = (seconds: number) =>
  `${Math.floor(seconds / 3600)}:${twoDigits((seconds / 60) % 60)}:${twoDigits(seconds % 60)}`
const toInputTime = (at: string | number) => toBeijingTime(at).slice(0, 16)
const formatWindowTime = (at: string) => toInputTime(at).replace('T', ' ')

const draft = ref<{ from: string; to: string; reason: string }>()
const { run, busy, error: actionError } = useAction()
/** Proposes a window of one hour that starts in ten minutes. */
const openForm = () =>
  (draft.value = { from: toInputTime(serverTime() + 600_000), to: toInputTime(serverTime() + 4_200_000), reason: '' })
async function announce() {
  const { from, to, reason } = draft.value!
  await unwrap(
    client.POST('/api/v1/maintenance-windows', { body: { from: `${from}:00+08:00`, to: `${to}:00+08:00`, reason } }),
  )
  draft.value = undefined
  await reload()
}
async function cancel(id: string) {
  await unwrap(client.DELETE('/api/v1/maintenance-windows/{id}', { params: { path: { id } } }))
  await reload()
}
</script>

<template>
  <ContentSection
    class="dense"
    :title="t('availability.title')"
    :note="data && t('availability.target_note', { target: data.target_percent })"
  >
    <template #end>
      <button class="button small" @click="openForm">{{ t('availability.schedule_maintenance') }}</button>
    </template>
    <ErrorMessage :text="error || (draft ? '' : actionError)" />
    <p v-for="w in data?.maintenance" :key="w.id" class="inline">
      {{
        t('availability.maintenance_window', {
          from: formatWindowTime(w.from),
          to: formatWindowTime(w.to),
          reason: w.reason,
        })
      }}
      <button
        v-if="Date.parse(w.from) > serverTime()"
        class="button small"
        :disabled="busy"
        @click="run(() => cancel(w.id!))"
      >
        {{ t('availability.cancel_maintenance') }}
      </button>
    </p>
    <ConfirmDialog
      v-if="draft"
      :title="t('availability.schedule_maintenance')"
      :confirm-label="t('availability.schedule_maintenance')"
      :ready="!busy"
      :error="actionError"
      @confirmed="run(announce)"
      @cancel="draft = undefined"
    >
      <label class="labelled">
        {{ t('availability.from') }}
        <input v-model="draft.from" type="datetime-local" required />
      </label>
      <label class="labelled">
        {{ t('availability.to') }}
        <input v-model="draft.to" type="datetime-local" required />
      </label>
      <label class="labelled">
        {{ t('availability.reason') }}
        <input v-model.trim="draft.reason" maxlength="200" required />
      </label>
    </ConfirmDialog>
    <DataTable v-slot="{ row: m }" :columns :rows row-key="month">
      <td>{{ m.month }}</td>
      <td class="number">{{ m.percent.toFixed(3) }}%</td>
      <td class="number second">{{ formatSeconds(m.planned_seconds) }}</td>
      <td class="number" :class="{ second: !m.unplanned_seconds }">{{ formatSeconds(m.unplanned_seconds) }}</td>
      <td class="number" :class="m.met ? 'second' : 'bad'">
        {{ t(m.met ? 'availability.met' : 'availability.missed') }}
      </td>
    </DataTable>
  </ContentSection>
</template>
