<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import DurationSelect from './DurationSelect.vue'
import { defaultDurationNs, type Order, type OrderSelector } from './order'
import { changeOrders } from './requests'
import { toastWithNotices } from './wording'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { formatDateTime } from '../../words/time'

/**
 * Extends or lifts the selected orders. `target`, `scope` and `until` describe them to the user. Of a single order, the
 * user may choose one of its `parts`, which at first is `address`.
 */
const {
  verb,
  selectors,
  action,
  target,
  parts = [],
  address = '',
} = defineProps<{
  verb: 'extend' | 'lift'
  selectors: OrderSelector[]
  action: Order['action']
  target: string
  scope: string
  until: string
  parts?: string[]
  address?: string
}>()
const emit = defineEmits<{ changed: []; close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const duration = ref(defaultDurationNs)
const reason = ref('')
const part = ref(parts.includes(address) ? address : '')
const names = computed(() => ({ target: part.value || target, order: t(`orders.noun.${action}`) }))

async function submit() {
  const details = { for_ns: verb === 'extend' ? duration.value : undefined, reason: reason.value }
  const done = t(`orders.${verb}.done`, names.value)
  const chosen = part.value ? [{ target: part.value, order: selectors[0]!.target }] : selectors
  const { notices } = await changeOrders(verb, chosen, details)
  toastWithNotices(done, notices)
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
    <label v-if="parts.length" class="labelled">
      {{ t('orders.field.part') }}
      <select v-model="part" name="part">
        <option value="">{{ t('orders.field.whole', { target }) }}</option>
        <option v-for="value in parts" :key="value" :value translate="no">{{ value }}</option>
      </select>
    </label>
    <DurationSelect v-if="verb === 'extend'" v-model="duration" :label="t('orders.field.from_now')" :after="until" />
    <p v-else>{{ t(`orders.lift.effect.${action}`, names) }}</p>
    <p v-if="part" class="note">{{ t('orders.rest_unchanged') }}</p>
    <label class="labelled">
      {{ t('orders.field.optional_reason') }}
      <input v-model.trim="reason" name="reason" maxlength="500" autocomplete="off" />
    </label>
  </ConfirmDialog>
</template>
