<script setup lang="ts">
import { Fingerprint, KeyRound, Smartphone } from '@lucide/vue'
import { useI18n } from 'vue-i18n'

export type Way = 'code' | 'certificate' | 'passkey'

/** Tabs for choosing a kind of second factor. `way` is the selected kind, and 'code' means a one-time code (TOTP). */
const way = defineModel<Way>({ required: true })
const { t } = useI18n()
const icons = { code: Smartphone, certificate: KeyRound, passkey: Fingerprint }
</script>

<template>
  <div class="ways" role="group" :aria-label="t('users.two_factor')">
    <button
      v-for="(icon, name) in icons"
      :key="name"
      type="button"
      class="inline"
      :aria-pressed="way === name"
      @click="way = name"
    >
      <component :is="icon" class="icon" aria-hidden="true" />
      {{ t(`login.method.${name}`) }}
    </button>
  </div>
</template>

<style scoped>
.ways {
  display: flex;
  border-bottom: 1px solid var(--line);
}
button {
  flex: auto;
  justify-content: center;
  padding: 8px 0;
  margin-bottom: -1px;
  border-bottom: 2px solid transparent;
  color: var(--ink2);
}
[aria-pressed='true'] {
  color: var(--accent);
  font-weight: 600;
  border-color: var(--accent);
}
</style>
