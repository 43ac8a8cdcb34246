<script setup lang="ts">
import { Download } from '@lucide/vue'
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { download, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import { parseBeijingTime } from './people'

/** Exports a site's audit log for a day, a month or any range of days. */
const { day, site } = defineProps<{ day: string; site: string }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const span = ref<'day' | 'month' | 'other'>('day')
/**
 * 'fsx' is a proof file, which can be verified offline. It always runs to the newest entry, so the form asks for no
 * last day.
 */
const format = ref<'csv' | 'fsx'>('csv')
const spans = computed(() =>
  (['day', 'month', 'other'] as const).map((value) => ({ value, label: t(`audit.export_range.${value}`) })),
)
const formats = computed(() => (['csv', 'fsx'] as const).map((value) => ({ value, label: t(`audit.format.${value}`) })))
const form = reactive({ open: false, first: '', last: '', why: '' })

function openForm() {
  const firstDayBySpan = { day, month: `${day.slice(0, 8)}01`, other: '' }
  Object.assign(form, { open: true, first: firstDayBySpan[span.value], last: day })
}
const save = () =>
  run(async () => {
    const body = {
      format: format.value,
      site,
      why: form.why,
      since: parseBeijingTime(`${form.first}T00:00`),
      until: parseBeijingTime(`${form.last}T24:00`),
    }
    const file: unknown = await unwrap(client.POST('/api/v1/audit/export', { body, parseAs: 'blob' }))
    download(`audit-${form.first}.${format.value}`, file as Blob)
    form.open = false
  })
</script>

<template>
  <section class="block">
    <h2 class="region">{{ t('audit.export') }}</h2>
    <p class="head acts">
      <SegmentedControl v-model="span" :options="spans" :label="t('audit.time')" />
      <SegmentedControl v-model="format" :options="formats" :label="t('requests.field.format')" />
      <button class="button small main end" @click="openForm">
        <Download class="icon" aria-hidden="true" />
        {{ t('audit.export') }}…
      </button>
    </p>
    <p class="note">{{ t('audit.export_help') }}</p>
    <ConfirmDialog
      v-if="form.open"
      :title="t('operation.export-audit')"
      :confirm-label="t(busy ? 'word.loading' : 'audit.export')"
      :error="error"
      @confirmed="save"
      @cancel="form.open = false"
    >
      <label class="labelled">
        {{ t('users.reason') }}
        <input v-model="form.why" maxlength="160" required />
      </label>
      <div class="two">
        <label class="labelled">
          {{ t('audit.first') }}
          <input v-model="form.first" type="date" required />
        </label>
        <label v-if="format === 'csv'" class="labelled">
          {{ t('audit.end_date') }}
          <input v-model="form.last" type="date" :min="form.first" required />
        </label>
      </div>
    </ConfirmDialog>
  </section>
</template>
