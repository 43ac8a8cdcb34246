<script setup lang="ts">
import { X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'

/** The close button in the corner of a panel. */
defineEmits<{ click: [] }>()
const { t } = useI18n()
</script>

<template>
  <button class="tool second" :aria-label="t('word.close')" :title="t('word.close')" @click="$emit('click')">
    <X class="icon" />
  </button>
</template>
