<script setup lang="ts">
import { FileSpreadsheet } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import DropdownMenu from './DropdownMenu.vue'
import type { paths } from '../api/schema'

export type TemplatePath = Extract<keyof paths, `${string}/template`> | `/api/v1/policy-templates/${string}`

/** Downloads of the table that an import takes, with headings in the reader's language. */
defineProps<{ path: TemplatePath; alignLeft?: boolean }>()
const { t, locale } = useI18n()
const formats = { xlsx: 'Excel (XLSX)', csv: 'CSV' }
</script>

<template>
  <DropdownMenu class="button small" :align-left="alignLeft">
    <template #button>
      <FileSpreadsheet class="icon" aria-hidden="true" />
      {{ t('imports.template') }}
    </template>
    <p class="note">{{ t('imports.template_help') }}</p>
    <a v-for="(label, format) in formats" :key="format" :href="`${path}?format=${format}&language=${locale}`" download>
      {{ label }}
    </a>
  </DropdownMenu>
</template>
