<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { translateReason } from './reasons'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import WhoElse from '../compromised/WhoElse.vue'

/** Searches all sites for the indicators of a pasted notice. */
const { t } = useI18n()
const { run, busy, error } = useAction()
const text = ref('')
const result = ref<Schemas['NoticeResult']>()
watch(text, () => (result.value = undefined))

const countMatches = (indicator: Schemas['SearchedFact']) => indicator.prevalence?.matches?.length ?? 0
const indicators = computed(() =>
  [...(result.value?.indicators ?? [])].sort((a, b) => countMatches(b) - countMatches(a)),
)

async function search() {
  result.value = await unwrap(client.POST('/api/v1/intel/hunt-notice', { body: { text: text.value } }))
}
</script>

<template>
  <ConfirmDialog
    class="notice-dialog"
    :title="t('hunt_notice.title')"
    :confirm-label="t(busy ? 'hunt_notice.running' : result ? 'hunt_notice.again' : 'hunt_notice.run')"
    :cancel-label="result && t('word.close')"
    :ready="!busy && !!text.trim()"
    :error
    @confirmed="run(search)"
  >
    <label class="labelled">
      {{ t('hunt_notice.text') }}
      <textarea v-model="text" :rows="result ? 3 : 6" :readonly="busy" />
    </label>
    <p class="note">{{ t('hunt_notice.help') }}</p>
    <template v-if="result">
      <b role="status">
        {{ t('hunt_notice.summary', { all: indicators.length, n: indicators.filter(countMatches).length }) }}
      </b>
      <ul class="indicators" tabindex="0" :aria-label="t('hunt_notice.title')">
        <li v-for="{ kind, value, prevalence } in indicators" :key="kind + value">
          <bdi class="mono" translate="no">{{ value }}</bdi>
          <WhoElse v-if="prevalence" :prevalence />
          <p v-else class="note">{{ t('hunt_notice.waiting') }}</p>
        </li>
        <li v-for="value in result.skipped" :key="value">
          <bdi class="mono" translate="no">{{ value }}</bdi>
          <p class="note">{{ t('hunt_notice.skipped') }}</p>
        </li>
        <li v-for="(fault, i) in result.faults" :key="i">
          <bdi class="mono" translate="no">{{ fault.value }}</bdi>
          <p class="note">{{ t('hunt_notice.not_taken', { why: translateReason(fault.text) }) }}</p>
        </li>
      </ul>
    </template>
  </ConfirmDialog>
</template>

<style scoped>
dialog.notice-dialog {
  width: 720px;
}
.indicators {
  max-height: 40vh;
  overflow: auto;
  overflow-wrap: anywhere;
}
.indicators > li {
  padding-block: 6px;
  border-top: 1px solid var(--line);
}
</style>
