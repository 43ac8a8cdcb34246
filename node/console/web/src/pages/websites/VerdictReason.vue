<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'

/**
 * One reason for the verdict on a website. `sign` is the observation, and `calm` marks one that is harmless by itself.
 * `sign.subject` quotes text that an attacker may control, so it is never rendered as a link.
 */
defineProps<{ sign: Schemas['WebsiteSign']; calm?: boolean }>()
const { t, locale } = useI18n()
</script>

<template>
  <div class="reason">
    <b :class="calm ? 'second' : 'bad'">{{ calm ? '—' : t(`websites.kind.${sign.kind}`) }}</b>
    <div>
      {{ locale === 'zh' ? sign.why_zh : sign.why }}
      <code v-if="sign.subject">{{ sign.subject }}</code>
      <p class="note"><slot /></p>
    </div>
  </div>
</template>

<style scoped>
.reason {
  display: grid;
  grid-template-columns: 80px minmax(0, 1fr);
  overflow-wrap: anywhere;
}
code {
  padding: 1px 4px;
  border-radius: 3px;
  background: var(--sunken);
}
</style>
