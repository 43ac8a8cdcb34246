<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { localized } from '../dispatch/dispatch'

/** The meaning of a built-in detection, and the recommended response to its alerts. */
defineProps<{ detection: Schemas['BuiltinDetection'] }>()
const { t } = useI18n()
</script>

<template>
  <dl class="guidance">
    <dt>{{ t('builtin.meaning') }}</dt>
    <dd>{{ localized(detection.meaning) }}</dd>
    <dt>{{ t('builtin.advice') }}</dt>
    <dd>{{ localized(detection.advice) }}</dd>
    <dt>ATT&amp;CK</dt>
    <dd class="mono">{{ detection.techniques.join(' ') }}</dd>
  </dl>
</template>

<style scoped>
.guidance {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 6px 12px;
  margin-block: 0 8px;
}
dt {
  color: var(--ink2);
}
dl.guidance > dd {
  margin: 0;
  text-align: left;
}
</style>
