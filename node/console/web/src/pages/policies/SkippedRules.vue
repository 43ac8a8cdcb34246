<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { formatCount } from '../../words/format'

/** The rules that were left out, and why. */
defineProps<{ skipped?: Schemas['SkippedRules'] }>()
const { t } = useI18n()
</script>

<template>
  <details v-if="skipped">
    <summary class="warn">{{ t('updates.skipped', { n: formatCount(skipped.count) }) }}</summary>
    <p v-for="reason in skipped.reasons" :key="reason" class="note">{{ reason }}</p>
  </details>
</template>

<style scoped>
details {
  max-height: 200px;
  overflow: auto;
  overflow-wrap: anywhere;
}
</style>
