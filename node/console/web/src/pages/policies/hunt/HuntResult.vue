<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../../api/client'
import MatchingHosts from '../../compromised/MatchingHosts.vue'
import QueryWarnings from '../../search/QueryWarnings.vue'
import DataTable from '../../../parts/DataTable.vue'
import { nameOf } from '../../../tree'
import { fieldLabel } from '../../../words/event-fields'
import { formatCount, formatTime } from '../../../words/format'
import { translateServerText } from '../../../words/node'

type SiteHits = Schemas['SiteHits']

/** The result of a run over the past: the hits of each site and day, what is missing, and some matching events. */
const { result } = defineProps<{ result: Schemas['RetroHunt'] }>()
const { t } = useI18n()

const isComplete = (s: SiteHits) => s.status === 'answered' && !s.unchecked && !s.concealed
const incompleteSites = computed(() => result.sites.filter((s) => !isComplete(s)))
/** The sites with the most hits come first. A site that did not answer has no row, so that it is not read as 0. */
const rows = computed(() =>
  result.sites.filter((s) => s.hits || s.status === 'answered').sort((a, b) => b.hits - a.hits),
)
/** The days on which any site has hits, the newest first. */
const days = computed(() => [...new Set(result.sites.flatMap((s) => s.days?.map((d) => d.day) ?? []))].sort().reverse())
const columns = computed(() => [
  t('retro_hunt.site'),
  { label: t('retro_hunt.total'), number: true },
  ...days.value.map((day) => ({ label: day.slice(5), number: true })),
])
const hitsOn = (site: SiteHits, day: string) => site.days?.find((d) => d.day === day)?.hits ?? 0

const summaryFields = [
  'source.ip',
  'destination.ip',
  'host.name',
  'user.name',
  'dns.question.name',
  'tls.client.server_name',
  'url.domain',
  'url.original',
  'process.command_line',
  'message',
  'event.original',
]
const maxFieldsShown = 5
/** Returns the fields of an event that the rule reads, followed by those that tell what the event is about. */
function fieldsOf(event: Record<string, string>) {
  const tested = Object.keys(event).filter((name) => result.searches.some((s) => s.expr.includes(`"${name}":`)))
  return [...new Set([...tested, ...summaryFields])].filter((name) => event[name]).slice(0, maxFieldsShown)
}
</script>

<template>
  <div class="hunt-result">
    <p class="inline" role="status">
      <b class="hits">
        {{ t(result.complete ? 'retro_hunt.hits' : 'retro_hunt.at_least', { n: formatCount(result.hits) }) }}
      </b>
      <span class="second">
        {{
          t('retro_hunt.sites_checked', { n: result.sites.length - incompleteSites.length, all: result.sites.length })
        }}
      </span>
    </p>
    <QueryWarnings :warnings="result.warnings" />
    <ul v-if="incompleteSites.length" class="warn">
      <li v-for="s in incompleteSites" :key="s.site">
        <template v-if="s.status !== 'answered'">
          {{ t('retro_hunt.unanswered', { site: nameOf(s.site), status: t(`search.status.${s.status}`) }) }}
          <span v-if="s.status !== 'offline'" class="note">{{ translateServerText(s.reason) }}</span>
        </template>
        <template v-else-if="s.unchecked">
          {{ t('retro_hunt.unchecked', { site: nameOf(s.site), n: formatCount(s.unchecked) }) }}
        </template>
        <template v-else>
          {{ t('retro_hunt.concealed', { site: nameOf(s.site), n: formatCount(s.concealed) }) }}
        </template>
      </li>
    </ul>
    <div v-if="result.hits" class="by-site" tabindex="0" role="group" :aria-label="t('retro_hunt.by_site')">
      <DataTable v-slot="{ row: s }" :columns :rows row-key="site">
        <td>{{ nameOf(s.site) }}</td>
        <td class="number">
          <b>{{ isComplete(s) ? '' : '≥ ' }}{{ formatCount(s.hits) }}</b>
        </td>
        <td v-for="day in days" :key="day" class="number">{{ formatCount(hitsOn(s, day)) }}</td>
      </DataTable>
    </div>
    <MatchingHosts v-if="result.hosts" :hosts="result.hosts" />
    <details v-if="result.samples.length">
      <summary>{{ t('retro_hunt.samples', { n: result.samples.length }) }}</summary>
      <ul class="samples" tabindex="0">
        <li v-for="(event, i) in result.samples" :key="i">
          <p class="note">{{ formatTime(event['@timestamp']!) }} · {{ nameOf(event['fengsui.site']!) }}</p>
          <p v-for="name in fieldsOf(event)" :key="name" class="clip" :title="event[name]">
            <span class="second">{{ fieldLabel(name) }}</span>
            <span class="mono value">{{ event[name] }}</span>
          </p>
        </li>
      </ul>
    </details>
  </div>
</template>

<style scoped>
.hunt-result {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 8px;
}
.inline {
  flex-wrap: wrap;
}
.hits {
  font-size: 16px;
}
.by-site {
  max-height: 220px;
  overflow: auto;
  white-space: nowrap;
}
.by-site :deep(table) {
  table-layout: auto;
}
summary {
  cursor: pointer;
}
.samples {
  max-height: 200px;
  overflow: auto;
}
.samples li {
  padding: 6px 0;
  border-bottom: 1px solid var(--line);
}
.value {
  margin-left: 8px;
}
</style>
