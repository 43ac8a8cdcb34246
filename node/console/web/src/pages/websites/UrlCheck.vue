<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import VerdictReason from './VerdictReason.vue'
import { jpeg } from './website'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'

/** Has the node open any URL, and shows the verdict and everything that the page did. */
defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const url = ref('')
const found = ref<Schemas['WebsiteJudgement']>()
const tone = { harmful: 'bad', suspicious: 'warn', unknown: 'warn', clean: '' }

async function checkUrl() {
  found.value = undefined
  found.value = await unwrap(client.POST('/api/v1/urls/judge', { body: { url: url.value } }))
}
</script>

<template>
  <ConfirmDialog
    class="judge"
    :title="t('websites.judge')"
    :confirm-label="t(busy ? 'websites.judging' : 'websites.judge')"
    :ready="!busy"
    :error="error"
    @confirmed="run(checkUrl)"
    @cancel="$emit('close')"
  >
    <label class="labelled">
      {{ t('websites.judge_help') }}
      <input v-model.trim="url" name="url" type="url" placeholder="https://" required autocomplete="off" />
    </label>
    <template v-if="found">
      <div class="verdict spread" role="status">
        <div>
          <p class="title" :class="tone[found.verdict]">{{ t(`websites.verdict.${found.verdict}`) }}</p>
          <p>{{ found.title }}</p>
          <p class="note">{{ found.url }}</p>
          <p v-if="found.partial" class="warn">{{ found.partial }}</p>
        </div>
        <img v-if="found.picture" :src="jpeg(found.picture)" :alt="found.url" />
      </div>
      <VerdictReason v-for="(s, i) in found.signs" :key="i" :sign="s" :calm="!s.weight" />
      <details v-if="found.trace" :open="found.trace.length < 10">
        <summary>{{ t('websites.trace', { n: found.trace.length }) }}</summary>
        <p v-for="(s, i) in found.trace" :key="i" class="step">
          <span class="note">{{ s.type }}</span>
          <code>{{ s.url }}</code>
          <span :class="s.inward || s.program ? 'bad' : 'second'" :title="s.error">
            {{ s.inward ? t('websites.inward') : s.status || '—' }}
          </span>
        </p>
      </details>
    </template>
  </ConfirmDialog>
</template>

<style scoped>
dialog.judge {
  width: 680px;
  overflow-wrap: anywhere;
}
img {
  width: 240px;
  border: 1px solid var(--line2);
}
.step {
  display: grid;
  grid-template-columns: 80px 1fr auto;
  align-items: baseline;
  margin-top: 4px;
}
</style>
