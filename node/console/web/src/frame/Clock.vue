<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { now } from '../clock'
import { toBeijingTime } from '../words/format'

/** The node's clock. It is a part of its own so that nothing else is drawn anew every second. */
const { t } = useI18n()
</script>

<template>
  <time :title="t('top.clock', { day: toBeijingTime(now).slice(0, 10) })">{{ toBeijingTime(now).slice(11, 19) }}</time>
</template>
