<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { tree } from '../../tree'

/**
 * Links from a honeypot alert to its transcript, which exists only at the site that raised the alert (`origin`). The
 * API calls a connection to a honeypot a "touch".
 */
defineProps<{ alert: Schemas['PlacedAlert'] }>()
const { t } = useI18n()
</script>

<template>
  <RouterLink
    v-if="alert.metadata?.touch && alert.origin === tree.root?.site"
    :to="{ path: '/watch/decoys', query: { touch: alert.metadata.touch[0] } }"
  >
    {{ t('honeypots.transcript') }}
  </RouterLink>
</template>
