<script setup lang="ts">
import { Check, Eye, X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../api/client'

/** The state of a requirement: met, missing, or to be checked by a person. */
defineProps<{ state: Schemas['Finding']['state'] }>()
const { t } = useI18n()
const signs = { met: Check, missing: X, unknown: Eye }
</script>

<template>
  <component
    :is="signs[state]"
    class="icon"
    :class="state === 'missing' ? 'bad' : 'second'"
    role="img"
    :aria-label="t(`compliance.state.${state}`)"
  />
</template>

<style scoped>
svg {
  vertical-align: -3px;
}
</style>
