<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import { formatDateTime } from '../../words/time'

/** The compromised and highly suspect hosts of a report. Like the report's text, their descriptions are in Chinese. */
const { found } = defineProps<{ found: Schemas['StatsCompromisedHosts'] }>()
const { t } = useI18n()
const columns = computed(() =>
  ['host', 'unit', 'certainty', 'threat', 'first', 'final_state'].map((c) => t(`report_attacks.column.${c}`)),
)
const total = computed(() => found.compromised + found.highly_suspect)
const traceColumns = computed(() => ['host', 'unit', 'traces'].map((c) => t(`report_attacks.column.${c}`)))
const hostsWithTraces = computed(() => found.hosts?.filter((h) => h.traces) ?? [])
const campaignColumns = computed(() =>
  ['threat', 'earliest', 'sites', 'controllers'].map((c) => t(`report_attacks.column.${c}`)),
)
const listSites = ({ sites }: NonNullable<typeof found.campaigns>[number]) =>
  sites.map((s) => t('report_attacks.site_hosts', { site: s.site_name || s.site, n: s.hosts })).join(' · ')
</script>

<template>
  <template v-if="found.hosts?.length">
    <b>{{ t('report_attacks.hosts') }}</b>
    <div class="report-scroll" tabindex="0" role="group" :aria-label="t('report_attacks.hosts')">
      <DataTable v-slot="{ row: h }" class="report-table" :columns :rows="found.hosts">
        <td class="words" translate="no">{{ h.host }}</td>
        <td translate="no">{{ h.unit || h.site_name }}</td>
        <td lang="zh-CN">{{ h.certainty }}</td>
        <td class="words" translate="no">{{ h.threat }}</td>
        <td>{{ formatDateTime(h.first) }}</td>
        <td lang="zh-CN">{{ h.state }}</td>
      </DataTable>
    </div>
    <p v-if="total > found.hosts.length" class="note">
      {{ t('periodic.showing_first', { n: found.hosts.length, all: total }) }}
    </p>
  </template>
  <template v-if="hostsWithTraces.length">
    <b>{{ t('report_attacks.column.traces') }}</b>
    <div class="report-scroll" tabindex="0" role="group" :aria-label="t('report_attacks.column.traces')">
      <DataTable v-slot="{ row: h }" class="report-table" :columns="traceColumns" :rows="hostsWithTraces">
        <td class="words" translate="no">{{ h.host }}</td>
        <td translate="no">{{ h.unit || h.site_name }}</td>
        <td class="words long" translate="no">{{ h.traces }}</td>
      </DataTable>
    </div>
  </template>
  <template v-if="found.campaigns?.length">
    <b>{{ t('report_attacks.campaigns') }}</b>
    <div class="report-scroll" tabindex="0" role="group" :aria-label="t('report_attacks.campaigns')">
      <DataTable v-slot="{ row: c }" class="report-table" :columns="campaignColumns" :rows="found.campaigns">
        <td class="words" translate="no">{{ c.threat }}</td>
        <td>{{ formatDateTime(c.first) }}</td>
        <td class="words" translate="no">{{ listSites(c) }}</td>
        <td class="words">{{ c.controllers?.join(' ') }}</td>
      </DataTable>
    </div>
  </template>
</template>

<style src="./report.css"></style>
