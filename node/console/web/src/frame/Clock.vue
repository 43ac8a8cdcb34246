<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { now } from '../clock'
import { toBeijingTime } from '../words/format'

/** The node's clock. It is a separate component so that nothing else is re-rendered every second. */
const { t } = useI18n()
</script>

<template>
  <time :title="t('top_bar.clock', { day: toBeijingTime(now).slice(0, 10) })">
    {{ toBeijingTime(now).slice(11, 19) }}
  </time>
</template>
