<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import DurationSelect from './DurationSelect.vue'
import { defaultDurationNs, type Order, type OrderSelector } from './order'
import { changeOrders } from './requests'
import { toastWithNotices } from './wording'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { formatDateTime } from '../../words/time'

/** Extends or lifts the selected orders. `target`, `scope` and `until` describe them to the user. */
const { verb, selectors, action, target } = defineProps<{
  verb: 'extend' | 'lift'
  selectors: OrderSelector[]
  action: Order['action']
  target: string
  scope: string
  until: string
}>()
const emit = defineEmits<{ changed: []; close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const duration = ref(defaultDurationNs)
const reason = ref('')
const names = { target, order: t(`orders.noun.${action}`) }

async function submit() {
  const details = { for_ns: verb === 'extend' ? duration.value : undefined, reason: reason.value }
  const { notices } = await changeOrders(verb, selectors, details)
  toastWithNotices(t(`orders.${verb}.done`, names), notices)
  emit('changed')
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t(`orders.${verb}.title`, names)"
    :confirm-label="t(`orders.${verb}.confirm`, names)"
    :error
    :ready="!busy"
    @confirmed="run(submit)"
    @cancel="emit('close')"
  >
    <p class="second">{{ scope }} · {{ t('orders.ends', { time: formatDateTime(until) }) }}</p>
    <DurationSelect v-if="verb === 'extend'" v-model="duration" :label="t('orders.field.from_now')" :after="until" />
    <p v-else>{{ t(`orders.lift.effect.${action}`) }}</p>
    <label class="labelled">
      {{ t('orders.field.optional_reason') }}
      <input v-model.trim="reason" name="reason" maxlength="500" autocomplete="off" />
    </label>
  </ConfirmDialog>
</template>
