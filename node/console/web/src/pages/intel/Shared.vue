<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, take } from '../../api/client'
import { useAction, useLoad } from '../../load'
import Topic from '../../parts/Topic.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { may } from '../../session'
import { count } from '../../words/say'

/** What this site reports to the sites above. */
const { t } = useI18n()
const { run, busy, error: refused } = useAction()
const q = ref('')
const { data, error, reload } = useLoad((o) => take(client.GET('/api/v1/intel/shared', { ...o, params: { query: { q: q.value, limit: 20 } } })), {
  every: 5000,
  watch: () => q.value,
})
const note = computed(() => data.value && t(data.value.parent ? 'sharing.total' : 'sharing.no_parent', { n: count(data.value.total) }))
const withdraw = (key: string) => run(() => take(client.POST('/api/v1/intel/shared', { body: { key, withdraw: true } })).then(reload))
</script>

<template>
  <Topic :title="t('sharing.ours')" :note>
    <input v-if="q || (data?.total ?? 0) > 20" v-model.lazy.trim="q" type="search" :aria-label="t('sharing.find_ours')" :placeholder="t('sharing.find_ours')" />
    <ErrorMessage :text="error || refused" />
    <p v-if="data?.left_out" class="warn">{{ t('sharing.left_out', { n: data.left_out }) }}</p>
    <p v-for="r in data?.rows" :key="r.key" class="spread">
      <span class="clip" :title="r.value">{{ r.value }} · {{ t(`sharing.basis.${r.evidence.basis}`) }}</span>
      <button v-if="may('triage')" class="link" :disabled="busy" @click="withdraw(r.key)">{{ t('sharing.withdraw') }}</button>
    </p>
  </Topic>
</template>
