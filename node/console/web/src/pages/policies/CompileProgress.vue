<script setup lang="ts">
import { onScopeDispose, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import Progress from '../../parts/Progress.vue'

/** Shows a progress indicator with the elapsed seconds while the node compiles a rule set. */
defineProps<{ title: string }>()
const { t } = useI18n()
const seconds = ref(0)
const timer = window.setInterval(() => seconds.value++, 1000)
onScopeDispose(() => clearInterval(timer))
</script>

<template>
  <Progress :title :note="t('updates.elapsed', { n: seconds })" />
</template>
