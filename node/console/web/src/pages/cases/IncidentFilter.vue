<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { CaseList } from './case-list'
import { client, unwrap } from '../../api/client'
import { formatTermHeading, formatCaseLevel } from '../../cases'
import { useLoad } from '../../load'

/** Narrows a list of incidents by class, level, addresses and asset. */
const criteria = defineModel<CaseList['criteria']>({ required: true })
const { t } = useI18n()
const { data: plan } = useLoad((o) => unwrap(client.GET('/api/v1/cases/vocabulary', o)))
const texts = ['source', 'target', 'asset'] as const
</script>

<template>
  <p class="filter" role="group" :aria-label="t('alerts.filter')">
    <select v-model="criteria.class" :aria-label="t('cases.field.class')">
      <option value="">{{ t('criteria.any_class') }}</option>
      <optgroup v-for="family in plan?.classes" :key="family.name.en" :label="formatTermHeading(family.name)">
        <option v-for="c in family.values ?? [family.name]" :key="c.en" :value="c.en">
          {{ formatTermHeading(c) }}
        </option>
      </optgroup>
    </select>
    <select v-model="criteria.level" :aria-label="t('alerts.column.level')">
      <option value="">{{ t('criteria.any_level') }}</option>
      <option v-for="l in plan?.levels" :key="l.rank" :value="String(l.rank)">{{ formatCaseLevel(l) }}</option>
    </select>
    <input
      v-for="name in texts"
      :key="name"
      v-model.lazy.trim="criteria[name]"
      type="search"
      maxlength="64"
      :placeholder="t(`criteria.${name}`)"
      :aria-label="t(`criteria.${name}`)"
    />
  </p>
</template>

<style scoped>
.filter {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  padding: 8px 20px;
  border-bottom: 1px solid var(--line);
}
select,
input {
  width: 170px;
  height: 30px;
}
</style>
