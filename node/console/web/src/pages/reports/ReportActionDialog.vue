<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { submitReportAction, type Report, type ReportRequest } from './report'
import SignDialog from '../../parts/SignDialog.vue'

/**
 * The confirmation dialog for an action on a periodic report. It sends the digest that the report had when the dialog
 * opened, so that the user approves the text that they read.
 */
const { report, action } = defineProps<{ report: Report; action: ReportRequest['action'] }>()
const emit = defineEmits<{ done: [Report] }>()
const { t } = useI18n()
// `issuer` is the office named on the report. `units` also sends the report to the units that the site monitors.
const request = reactive({ action, digest: report.digest, issuer: report.issuer, units: false, reason: '' })
const submitAction = async () => emit('done', await submitReportAction(report, request))
</script>

<template>
  <SignDialog
    :title="t('periodic.confirm_title', { verb: t(`periodic.action.${action}`) })"
    :consequences="[t(`periodic.action_effect.${action}`)]"
    :confirm-label="t(`periodic.action.${action}`)"
    :submit="submitAction"
  >
    <template v-if="action === 'submit'">
      <label class="labelled">
        {{ t('periodic.issuer') }}
        <input v-model="request.issuer" maxlength="40" required />
      </label>
      <label class="inline">
        <input v-model="request.units" type="checkbox" />
        {{ t('periodic.to_units') }}
      </label>
    </template>
    <label v-else-if="action === 'return' || action === 'correct'" class="labelled">
      {{ t('periodic.reason') }}
      <input v-model="request.reason" maxlength="500" required />
    </label>
    <p v-else-if="action !== 'discard'" class="note">
      {{ t('periodic.digest') }}
      <code>{{ request.digest.slice(0, 24) }}…</code>
    </p>
  </SignDialog>
</template>
