<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { acceptanceTests } from './acceptance'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ComplianceIcon from '../../parts/ComplianceIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import Tabs from '../../parts/Tabs.vue'
import { localizedWording } from '../../words/wording'

/** Leads an acceptance tester from each test to its page, and shows the settings that have no page of their own. */
const { t } = useI18n()
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/compliance', o)), { every: 60_000 })
const findings = computed(() => data.value?.standards.flatMap((s) => s.clauses.flatMap((c) => c.findings)) ?? [])
const selectFindings = (ids: string[] = []) => ids.flatMap((id) => findings.value.find((f) => f.id === id) ?? [])
const columns = computed(() => [
  { label: t('compliance.clause'), width: '80px' },
  { label: t('acceptance.name'), width: '30%' },
  t('acceptance.state'),
])
</script>

<template>
  <div class="acceptance">
    <Tabs />
    <ErrorMessage :text="error" />
    <ContentSection>
      <p class="second">{{ t('acceptance.help', { n: acceptanceTests.length }) }}</p>
    </ContentSection>
    <DataTable v-slot="{ row: test }" :columns :rows="acceptanceTests" row-key="number">
      <td class="second">{{ test.number }}</td>
      <td>
        <RouterLink :to="test.page">{{ t(`acceptance.test.${test.number.replaceAll('.', '-')}`) }}</RouterLink>
      </td>
      <td class="state">
        <p v-for="f in selectFindings(test.checks)" :key="f.id" :data-check="f.id">
          <ComplianceIcon :state="f.state" />
          {{ localizedWording(f.title) }} ·
          <span class="second">{{ localizedWording(f.evidence) }}</span>
        </p>
      </td>
    </DataTable>
  </div>
</template>

<style scoped>
.acceptance {
  min-height: 100%;
  background: var(--surface);
}
.state {
  padding-block: 6px;
  white-space: normal;
}
.state svg {
  display: inline;
  vertical-align: middle;
}
</style>
