<script setup lang="ts">
import { FileDown } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import DropdownMenu from '../../parts/DropdownMenu.vue'

/**
 * Offers an official document of the case `number` for download as PDF or DOCX. The second prop identifies the
 * document: a draft by the English name of its form, or a sent report by its ID.
 */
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
