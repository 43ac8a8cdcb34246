<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import NewCaseDialog from '../cases/NewCaseDialog.vue'
import { client, unwrap } from '../../api/client'
import { casePath, formatPeriodDates, formatTermHeading } from '../../cases'
import { useLoad, type CallOptions } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/**
 * The open key periods (times of heightened readiness), exercises and drills. Each is a case, with a checklist on its
 * own page. Key periods and exercises are cases of kind 'period'. A drill is started as an incident with `drill` set.
 */
const { t } = useI18n()
const queries = [{ kind: 'period' }, { drill: true }] as const
async function loadOpenCases(o: CallOptions) {
  const pages = await Promise.all(
    queries.map((query) =>
      unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { ...query, state: 'open' } } })),
    ),
  )
  return pages.flatMap((page) => page.rows)
}
const { data, error } = useLoad(loadOpenCases, { every: 15_000 })
const newCaseKind = ref<'period' | 'incident'>()
</script>

<template>
  <ContentSection class="modes" :title="t('duty.periods_and_drills')">
    <template #end>
      <button class="note link" @click="newCaseKind = 'period'">{{ t('duty.start_period') }}…</button>
      <button class="note link" @click="newCaseKind = 'incident'">{{ t('duty.start_drill') }}…</button>
    </template>
    <ErrorMessage :text="error" />
    <div v-for="c in data" :key="c.number">
      <RouterLink :to="casePath(c)">{{ c.title }}</RouterLink>
      <p class="note">
        {{ c.drill ? t('duty.drill') : formatPeriodDates(c) }} · {{ formatTermHeading(c.stage) }}
        <b v-if="c.late" class="bad">{{ t('duty.overdue_count', { n: c.late }) }}</b>
      </p>
    </div>
    <p v-if="data && !data.length" class="second">{{ t('duty.normal_duty') }}</p>
    <NewCaseDialog
      v-if="newCaseKind"
      :kind="newCaseKind"
      :drill="newCaseKind === 'incident'"
      @close="newCaseKind = undefined"
    />
  </ContentSection>
</template>
