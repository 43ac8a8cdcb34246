<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { className, toView, type Class } from './data'
import Grade from './Grade.vue'
import { listOf } from '../dispatch/dispatch'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import SplitView from '../../parts/SplitView.vue'

/** The data classes in force, and how each is recognised. */
defineProps<{ classes: Class[] }>()
const { t } = useI18n()
const columns = computed(() => [
  { label: t('data.class'), width: '16%' },
  { label: t('data.grade'), width: '16%' },
  t('data.known_by'),
])
</script>

<template>
  <SplitView :side="t('data.view.classes')">
    <p class="bar second">{{ t('data.classes_help') }}</p>
    <DataTable v-slot="{ row: c }" class="list" :columns :rows="classes" row-key="id">
      <td>
        <OptionalLink :to="toView('assets', { class: c.id })">{{ className(classes, c.id) }}</OptionalLink>
        <p class="note">{{ t(`data.categories.${c.category}`) }}</p>
      </td>
      <td><Grade :grade="c.grade" /></td>
      <td>
        {{
          listOf([
            (c.form || c.pattern) && t('data.by.values'),
            c.columns && t('data.by.columns'),
            c.phrases && t('data.by.phrases'),
          ])
        }}
        <p class="note" translate="no">{{ listOf([...(c.columns ?? []), ...(c.phrases ?? [])]) }}</p>
      </td>
    </DataTable>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
