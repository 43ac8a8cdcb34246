<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { CaseList } from './case-list'
import { isStaff, type CaseKind } from '../../cases'
import EmptyState from '../../parts/EmptyState.vue'

/** The footer of a list of cases: why the list is empty, and links to its other pages. */
defineProps<{ list: CaseList; kind: CaseKind }>()
const { t } = useI18n()
</script>

<template>
  <template v-if="list.page && !list.rows.length">
    <EmptyState v-if="list.narrowed" :title="t('cases.no_match')">
      <button class="link" @click="list.clear">{{ t('alerts.clear_all') }}</button>
    </EmptyState>
    <EmptyState v-else :title="t(`cases.none.${kind}`)" :help="isStaff() ? t(`cases.none_help.${kind}`) : ''" />
  </template>
  <p v-if="list.after || list.page?.next" class="inline">
    <button v-if="list.after" class="button small" @click="list.goToPage()">{{ t('cases.newest') }}</button>
    <button v-if="list.page?.next" class="button small" @click="list.goToPage(list.page.next)">
      {{ t('cases.older') }}
    </button>
  </p>
</template>

<style scoped>
p {
  padding: 12px 20px;
}
</style>
