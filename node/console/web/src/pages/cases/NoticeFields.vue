<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { fieldName } from '../../words/fields'

/** The content of a warning or notice. */
defineProps<{ fields: { name: string; value: string }[] }>()
const { t } = useI18n()
</script>

<template>
  <ul class="fields">
    <li v-for="f in fields" :key="f.name">
      <span class="name">{{ fieldName(f.name) }}</span>
      <span class="prose" :class="{ bad: !f.value }">{{ f.value || t('form_field.empty') }}</span>
    </li>
  </ul>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 96px minmax(0, 1fr);
  gap: 8px;
  padding-block: 8px;
}
li + li {
  border-top: 1px solid var(--line);
}
.name {
  color: var(--ink3);
}
</style>
