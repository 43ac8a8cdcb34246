<script setup lang="ts">
import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import ImportFile from './ImportFile.vue'
import PickFile from '../../parts/PickFile.vue'
import TemplateMenu from '../../parts/TemplateMenu.vue'

/** The buttons for importing intelligence. */
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const file = shallowRef<File>()
</script>

<template>
  <PickFile @picked="file = $event">{{ t('intel.import') }}</PickFile>
  <TemplateMenu path="/api/v1/intel/template" />
  <ImportFile v-if="file" :file @done="emit('done')" @close="file = undefined" />
</template>
