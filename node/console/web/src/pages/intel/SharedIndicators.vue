<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatCount } from '../../words/format'

/** The indicators that this site reports to the sites above. */
const { t } = useI18n()
const { run, busy, error: actionError } = useAction()
const q = ref('')
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/intel/shared', { ...o, params: { query: { q: q.value, limit: 20 } } })),
  {
    every: 5000,
    watch: () => q.value,
  },
)
const note = computed(
  () =>
    data.value &&
    t(data.value.parent ? 'sharing.total' : 'sharing.total_no_parent', { n: formatCount(data.value.total) }),
)
const withdraw = (key: string) =>
  run(() => unwrap(client.POST('/api/v1/intel/shared', { body: { key, withdraw: true } })).then(reload))
</script>

<template>
  <ContentSection :title="t('sharing.shared_by_this_site')" :note>
    <input
      v-if="q || (data?.total ?? 0) > 20"
      v-model.lazy.trim="q"
      type="search"
      :aria-label="t('sharing.search_shared')"
      :placeholder="t('sharing.search_shared')"
    />
    <ErrorMessage :text="error || actionError" />
    <p v-if="data?.left_out" class="warn">{{ t('sharing.not_shared', { n: data.left_out }) }}</p>
    <p v-for="r in data?.rows" :key="r.key" class="spread">
      <span class="clip" :title="r.value">{{ r.value }} · {{ t(`sharing.basis.${r.evidence.basis}`) }}</span>
      <button v-if="hasRight('triage')" class="link" :disabled="busy" @click="withdraw(r.key)">
        {{ t('sharing.withdraw') }}
      </button>
    </p>
  </ContentSection>
</template>
