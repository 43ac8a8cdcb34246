<script setup lang="ts">
import { ListChecks } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { useLoad } from '../load'
import { loadSetup, setupProgress, setup } from '../setup'

/** A link to the setup checklist, shown above every page until the checklist is complete. */
const { t } = useI18n()
useLoad(loadSetup, { every: 30_000 })
</script>

<template>
  <RouterLink v-if="setup && !setup.complete" class="inline" to="/setup">
    <ListChecks class="icon" aria-hidden="true" />
    {{ t('setup.badge', setupProgress()) }}
  </RouterLink>
</template>
