<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import NewCaseDialog from '../cases/NewCaseDialog.vue'
import { client, unwrap } from '../../api/client'
import { casePath, formatPeriodDates, formatTermHeading } from '../../cases'
import { useLoad, type CallOptions } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** Key periods, exercises and drills that are open. Each is a case, with its checklist on its own page. */
const { t } = useI18n()
const queries = [{ kind: 'period' }, { drill: true }] as const
async function list(o: CallOptions) {
  const pages = await Promise.all(
    queries.map((query) =>
      unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { ...query, state: 'open' } } })),
    ),
  )
  return pages.flatMap((page) => page.rows)
}
const { data, error } = useLoad(list, { every: 15_000 })
const opening = ref<'period' | 'incident'>()
</script>

<template>
  <ContentSection class="modes" :title="t('duty.modes')">
    <template #end>
      <button class="note link" @click="opening = 'period'">{{ t('duty.start_period') }}…</button>
      <button class="note link" @click="opening = 'incident'">{{ t('duty.start_drill') }}…</button>
    </template>
    <ErrorMessage :text="error" />
    <div v-for="c in data" :key="c.number">
      <RouterLink :to="casePath(c)">{{ c.title }}</RouterLink>
      <p class="note">
        {{ c.drill ? t('duty.drill') : formatPeriodDates(c) }} · {{ formatTermHeading(c.stage) }}
        <b v-if="c.late" class="bad">{{ t('duty.late', { n: c.late }) }}</b>
      </p>
    </div>
    <p v-if="data && !data.length" class="second">{{ t('duty.no_mode') }}</p>
    <NewCaseDialog v-if="opening" :kind="opening" :drill="opening === 'incident'" @close="opening = undefined" />
  </ContentSection>
</template>
