<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SiteDecision } from './decisions'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'

/**
 * Confirms an irreversible change to the tree of sites, such as approving or revoking a site. It shows the effects,
 * asks for a reason for the audit log, and carries the decision out. If `decision.confirm` is set, the user must type
 * that text to confirm.
 */
const { decision } = defineProps<{ decision: SiteDecision }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const reason = ref('')
const textOf = (what: string) => t(`sites.${decision.kind}.${what}`, { name: decision.name })

async function carryOut() {
  const result = await decision.carryOut(reason.value)
  toast(decision.describePending?.(result) || textOf('done'))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="textOf('title')"
    :consequences="decision.consequences"
    :confirm-label="textOf('verb')"
    :confirm="decision.confirm"
    :danger="!!decision.confirm"
    :error="error"
    @confirmed="run(carryOut)"
    @cancel="emit('close')"
  >
    <label v-if="decision.kind !== 'approve'" class="labelled">
      {{ t('sites.reason') }}
      <input v-model.trim="reason" required maxlength="200" />
    </label>
  </ConfirmDialog>
</template>
