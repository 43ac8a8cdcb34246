<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import VerdictReason from './VerdictReason.vue'
import { jpeg } from './website'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'

/** Asks the node to open a URL in a browser, and shows whether the page is harmful. */
defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const url = ref('')
/**
 * In the result, `signs` are the reasons for the verdict, and `partial` says why the page did not finish loading.
 * A sign without `weight` is harmless by itself, and is shown as `calm`.
 * `trace` lists the page's requests. A request is `inward` if it was refused because it went to an internal address,
 * and `program` if its response was an executable.
 */
const result = ref<Schemas['WebsiteJudgement']>()
const classByVerdict = { harmful: 'bad', suspicious: 'warn', unknown: 'warn', clean: '' }

async function checkUrl() {
  result.value = undefined
  result.value = await unwrap(client.POST('/api/v1/urls/judge', { body: { url: url.value } }))
}
</script>

<template>
  <ConfirmDialog
    class="judge"
    :title="t('websites.analyse_url')"
    :confirm-label="t(busy ? 'websites.analysing' : 'websites.analyse_url')"
    :ready="!busy"
    :error="error"
    @confirmed="run(checkUrl)"
    @cancel="$emit('close')"
  >
    <label class="labelled">
      {{ t('websites.analyse_help') }}
      <input v-model.trim="url" name="url" type="url" placeholder="https://" required autocomplete="off" />
    </label>
    <template v-if="result">
      <div class="verdict spread" role="status">
        <div>
          <p class="title" :class="classByVerdict[result.verdict]">{{ t(`websites.verdict.${result.verdict}`) }}</p>
          <p>{{ result.title }}</p>
          <p class="note">{{ result.url }}</p>
          <p v-if="result.partial" class="warn">{{ result.partial }}</p>
        </div>
        <img v-if="result.picture" :src="jpeg(result.picture)" :alt="result.url" />
      </div>
      <VerdictReason v-for="(sign, i) in result.signs" :key="i" :sign :calm="!sign.weight" />
      <details v-if="result.trace" :open="result.trace.length < 10">
        <summary>{{ t('websites.page_requests', { n: result.trace.length }) }}</summary>
        <p v-for="(request, i) in result.trace" :key="i" class="step">
          <span class="note">{{ request.type }}</span>
          <code>{{ request.url }}</code>
          <span :class="request.inward || request.program ? 'bad' : 'second'" :title="request.error">
            {{ request.inward ? t('websites.internal_blocked') : request.status || '—' }}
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
