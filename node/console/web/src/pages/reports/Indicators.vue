<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { localizedWording } from '../../words/wording'

/**
 * Shows the performance indicators of a year. The button records them in the KPI register, for which the node computes
 * them again. For a percentage, `basis` shows the numerator and the denominator.
 */
const { period } = defineProps<{ period: string }>()
const { t } = useI18n()
const router = useRouter()
const { data: assessment, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/statistics/indicators', { ...o, params: { query: { period } } })),
  {
    watch: () => period,
  },
)
const { run, busy, error: actionError } = useAction()
async function record() {
  await unwrap(client.POST('/api/v1/statistics/indicators', { body: { period } }))
  await router.push('/reports/registers/kpi')
}
</script>

<template>
  <section :aria-label="t('periodic.indicators')">
    <div class="spread">
      <h2 class="region">{{ t('periodic.indicators') }}</h2>
      <button class="button" :disabled="!assessment || busy" @click="run(record)">
        {{ t('periodic.record_assessment') }}
      </button>
    </div>
    <ErrorMessage :text="error || actionError" />
    <div class="groups">
      <dl v-for="g in assessment?.groups" :key="g.name.en">
        <dt>
          <b>{{ localizedWording(g.name) }}</b>
        </dt>
        <dd v-for="i in g.indicators" :key="i.name.en" class="spread">
          <span class="second">{{ localizedWording(i.name) }}</span>
          <span>
            <span class="note">{{ i.basis }}</span>
            {{ i.value }}
          </span>
        </dd>
      </dl>
    </div>
  </section>
</template>

<style scoped>
.groups {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(240px, 1fr));
  gap: 16px 32px;
}
dd {
  padding: 5px 0;
  border-bottom: 1px solid var(--line);
}
</style>
