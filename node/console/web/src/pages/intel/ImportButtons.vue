<script setup lang="ts">
import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import ImportFileDialog from './ImportFileDialog.vue'
import FilePicker from '../../parts/FilePicker.vue'
import TemplateMenu from '../../parts/TemplateMenu.vue'

/** The buttons for importing intelligence. */
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const file = shallowRef<File>()
</script>

<template>
  <FilePicker @picked="file = $event">{{ t('intel.import') }}</FilePicker>
  <TemplateMenu path="/api/v1/intel/template" />
  <ImportFileDialog v-if="file" :file @done="emit('done')" @close="file = undefined" />
</template>
