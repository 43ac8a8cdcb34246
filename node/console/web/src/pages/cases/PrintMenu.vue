<script setup lang="ts">
import { FileDown } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import DropdownMenu from '../../parts/DropdownMenu.vue'

/** Prints an official document: a draft, named by its form, or a sent report, named by its ID. */
defineProps<{ number: string; paper: string }>()
const { t } = useI18n()
</script>

<template>
  <DropdownMenu class="button">
    <template #button>
      <FileDown class="icon" aria-hidden="true" />
      {{ t('cases.document.print') }}
    </template>
    <a
      v-for="format in ['pdf', 'docx']"
      :key="format"
      :href="`/api/v1/cases/${number}/forms/${encodeURIComponent(paper)}/print?format=${format}`"
      download
    >
      {{ format.toUpperCase() }}
    </a>
  </DropdownMenu>
</template>
