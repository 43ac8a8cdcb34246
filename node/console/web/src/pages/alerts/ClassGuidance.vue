<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { localized } from '../dispatch/dispatch'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** Guidance for a third-party rule, based on its class: the meaning, the recommended response and the references. */
const { alert } = defineProps<{ alert: Schemas['PlacedAlert'] }>()
const { t } = useI18n()
const { data, error } = useLoad(
  async (o) =>
    ['signature', 'sigma'].includes(alert.detector)
      ? unwrap(client.GET('/api/v1/triage/groups/{id}/guidance', { ...o, params: { path: { id: alert.id } } }))
      : undefined,
  { watch: () => alert.id },
)
/** The rule's references. Only an http or https URL is kept as a link. */
const references = computed(
  () => data.value?.references.map((r) => ({ ...r, url: /^https?:\/\//.test(r.url ?? '') ? r.url : undefined })) ?? [],
)
const label = (r: Schemas['RuleReference']) => (r.kind === 'url' || r.kind === 'cve' ? r.name : `${r.kind} ${r.name}`)
</script>

<template>
  <dl v-if="data?.meaning || references.length" class="by-class">
    <template v-if="data?.class && data.meaning && data.advice">
      <dt>{{ t('builtin.meaning') }}</dt>
      <dd>
        <b>{{ localized(data.class) }}</b>
        {{ localized(data.meaning) }}
      </dd>
      <dt>{{ t('builtin.advice') }}</dt>
      <dd>
        {{ localized(data.advice) }}
        <p class="note">{{ t('alert_list.generic_guidance') }}</p>
      </dd>
    </template>
    <template v-if="references.length">
      <dt>{{ t('alert_list.references') }}</dt>
      <dd>
        <p v-for="r in references" :key="r.kind + r.name" class="clip reference" :title="r.url">
          <a v-if="r.url" :href="r.url" target="_blank" rel="noopener noreferrer">{{ label(r) }}</a>
          <template v-else>{{ label(r) }}</template>
        </p>
      </dd>
    </template>
  </dl>
  <ErrorMessage :text="error" />
</template>

<style scoped>
dl.by-class {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 6px 12px;
  margin-block: 8px;
}
dt {
  color: var(--ink2);
}
dl.by-class > dd {
  margin: 0;
  text-align: left;
}
.reference {
  line-height: 24px;
}
</style>
