<script setup lang="ts">
import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import Progress from '../../parts/Progress.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { localizedWording } from '../../words/wording'

/** Sends a test event along the path of an alert, and shows how far it got. */
const emit = defineEmits<{ done: [Schemas['SelfTest']] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const result = shallowRef<Schemas['SelfTest']>()

async function test() {
  result.value = undefined
  result.value = await unwrap(client.POST('/api/v1/selftest', { body: {} }))
  emit('done', result.value)
}
</script>

<template>
  <ContentSection class="selftest" :title="t('selftest.title')">
    <template #end>
      <button v-if="hasRight('system')" class="button small" :disabled="busy" @click="run(test)">
        {{ t('selftest.run') }}
      </button>
    </template>
    <p class="second">{{ t(hasRight('system') ? 'selftest.help' : 'selftest.role_required') }}</p>
    <Progress v-if="busy" :title="t('selftest.running')" />
    <ErrorMessage :text="error" />
    <ol v-if="result" aria-live="polite">
      <li v-for="s in result.stages" :key="s.id">
        <b :class="{ bad: s.state === 'failed', second: s.state === 'not_set_up' || s.state === 'skipped' }">
          {{ t(`selftest.state.${s.state}`) }}
        </b>
        <div>
          <p>{{ t('cases.label_value', [localizedWording(s.title), localizedWording(s.detail)]) }}</p>
          <p v-if="localizedWording(s.advice)" class="second">{{ localizedWording(s.advice) }}</p>
        </div>
      </li>
    </ol>
  </ContentSection>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 6em minmax(0, 1fr);
  margin-top: 8px;
  overflow-wrap: anywhere;
}
</style>
