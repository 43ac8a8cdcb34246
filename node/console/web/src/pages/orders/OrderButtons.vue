<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ChangeOrderDialog from './ChangeOrderDialog.vue'
import { isActive, listParts, selectOrder, type Order } from './order'
import { formatScope, formatTarget } from './wording'
import { hasRight } from '../../session'
import { nameOf } from '../../tree'

/** Offers to extend and to lift an order, or names the site that can. With `address`, that part of it is preselected. */
defineProps<{ order: Order; address?: string }>()
defineEmits<{ changed: [] }>()
const { t } = useI18n()
const verb = ref<'extend' | 'lift'>()
</script>

<template>
  <div v-if="isActive(order) && hasRight('triage')" @click.stop>
    <p v-if="order.may_change" class="inline">
      <button class="button small" @click="verb = 'extend'">{{ t('orders.extend.button') }}…</button>
      <button class="button small" @click="verb = 'lift'">{{ t('orders.lift.button') }}…</button>
    </p>
    <p v-else class="note">{{ t('orders.ask_owner', { site: nameOf(order.owner) }) }}</p>
    <ChangeOrderDialog
      v-if="verb"
      :verb
      :selectors="[selectOrder(order)]"
      :action="order.action"
      :target="formatTarget(order)"
      :scope="formatScope(order)"
      :until="order.until"
      :parts="listParts(order, address)"
      :address
      @changed="$emit('changed')"
      @close="verb = undefined"
    />
  </div>
</template>
