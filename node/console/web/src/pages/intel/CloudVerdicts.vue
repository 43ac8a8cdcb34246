<script setup lang="ts">
import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { translateServerText } from '../../words/node'

/**
 * Shows the verdicts of cloud threat intelligence services on `value`, an indicator such as an address or a domain. The
 * services are queried only at the user's request.
 */
const { value } = defineProps<{ value: string }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const answers = shallowRef<Schemas['IntelCloudAnswer'][]>()
const ask = async () => (answers.value = await unwrap(client.POST('/api/v1/intel/cloud', { body: { key: value } })))
</script>

<template>
  <ContentSection v-if="hasRight('triage')" :title="t('intel.cloud.title')" :note="t('intel.cloud.note')">
    <template #end>
      <button class="link" :disabled="busy" @click="run(ask)">
        {{ t(busy ? 'intel.cloud.looking_up' : 'intel.cloud.look_up') }}
      </button>
    </template>
    <ErrorMessage :text="error" />
    <RouterLink v-if="answers?.length === 0" to="/intel/sources">{{ t('intel.cloud.none') }}</RouterLink>
    <ul v-for="a in answers" :key="a.source" class="facts">
      <li>
        <b>{{ a.source }}</b>
        <span :class="{ bad: a.why }">
          {{ t(`intel.cloud.${a.state}`) }}
          <span class="note">{{ translateServerText(a.why) }}</span>
        </span>
      </li>
      <li v-for="f in a.facts" :key="f.topic">
        <span class="second">{{ t(`intel.cloud_fact.${f.topic}`) }}</span>
        {{ f.values.join(', ') }}
      </li>
    </ul>
  </ContentSection>
</template>

<style scoped src="./facts.css"></style>
