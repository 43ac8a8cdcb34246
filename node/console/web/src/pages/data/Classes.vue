<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { className, viewLink, type DataClass } from './data'
import Grade from './Grade.vue'
import { formatList } from '../dispatch/dispatch'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import SplitView from '../../parts/SplitView.vue'

/**
 * The classes of sensitive data in force, and how each is recognised: by its values (a built-in `form` or a
 * `pattern`), by words in the names of `columns`, or by `phrases` in documents.
 */
defineProps<{ classes: DataClass[] }>()
const { t } = useI18n()
const columns = computed(() => [
  { label: t('data.class'), width: '16%' },
  { label: t('data.grade'), width: '16%' },
  t('data.identified_by'),
])
</script>

<template>
  <SplitView :side="t('data.view.classes')">
    <p class="bar second">{{ t('data.classes_help') }}</p>
    <DataTable v-slot="{ row: c }" class="list" :columns :rows="classes" row-key="id">
      <td>
        <OptionalLink :to="viewLink('assets', { class: c.id })">{{ className(classes, c.id) }}</OptionalLink>
        <p class="note">{{ t(`data.categories.${c.category}`) }}</p>
      </td>
      <td><Grade :grade="c.grade" /></td>
      <td>
        {{
          formatList([
            (c.form || c.pattern) && t('data.identifier.values'),
            c.columns && t('data.identifier.columns'),
            c.phrases && t('data.identifier.phrases'),
          ])
        }}
        <p class="note" translate="no">{{ formatList([...(c.columns ?? []), ...(c.phrases ?? [])]) }}</p>
      </td>
    </DataTable>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
