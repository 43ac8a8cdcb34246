<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatDays, formatOmission, formatTicketState, siteStates, type NoticeSite, type NoticeView } from './notice'
import { casePath } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import { formatDateTime } from '../../words/time'
import { localizedWording } from '../../words/wording'
import { outcomeTones } from '../orders/order'
import { formatOutcome } from '../orders/wording'
import { activityLink } from '../search/pivot-links'

/** What each site holds, has found and has done about a notice. */
const { notice } = defineProps<{ notice: NoticeView }>()
const { t } = useI18n()
const maxHitsShown = 3
const expanded = reactive(new Set<string>())
const tones = { found: 'bad', waiting: 'warn', partial: 'warn', not_searched: 'warn', no_data: 'warn', clear: '' }

const columns = computed(() => [
  { label: t('notice.column.site'), width: '15%' },
  t('notice.column.result'),
  { label: t('notice.column.block'), width: '13%' },
  { label: t('notice.column.work'), width: '24%' },
])
const sites = computed(() =>
  [...notice.sites].sort((a, b) => siteStates.indexOf(a.state) - siteStates.indexOf(b.state)),
)
const listHits = ({ site, hits = [] }: NoticeSite) => (expanded.has(site) ? hits : hits.slice(0, maxHitsShown))

const listOutcomes = ({ site, outcomes = [] }: NoticeSite) =>
  expanded.has(site) ? outcomes : outcomes.slice(0, maxHitsShown)

function describeResult({ state, hosts, days, whole, lower_bound }: NoticeSite) {
  if (state === 'waiting' && notice.act?.searching) return t('notice.searching')
  if (state === 'found' && (lower_bound || !whole)) return t('notice.state.at_least', { hosts })
  return t(`notice.state.${state}`, { hosts, days })
}
</script>

<template>
  <ContentSection
    :title="t('notice.sites')"
    :note="notice.act?.days ? t('notice.since', { time: formatDateTime(notice.act.since) }) : t('notice.all_kept')"
  >
    <DataTable v-slot="{ row: site }" class="notice-sites" :columns :rows="sites" row-key="site">
      <td>
        <b translate="no">{{ site.name }}</b>
      </td>
      <td class="result">
        <p :class="tones[site.state]">{{ describeResult(site) }}</p>
        <p v-for="text in site.omissions?.map(formatOmission)" :key="text" class="warn">{{ text }}</p>
        <p v-for="(hit, i) in listHits(site)" :key="i" class="hit">
          <RouterLink
            v-if="hit.name || hit.address"
            :to="activityLink('host', hit.name || hit.address!, site.site)"
            translate="no"
          >
            {{ hit.name || hit.address }}
          </RouterLink>
          <span v-else>{{ t('notice.unknown_host') }}</span>
          <span class="note">{{ t(hit.inbound ? 'notice.inbound' : 'notice.outbound') }}</span>
          <bdi class="mono">{{ hit.met ?? notice.values[hit.value]?.value }}</bdi>
          <span v-if="hit.first" class="note">{{ formatDateTime(hit.first) }}</span>
        </p>
        <button
          v-if="site.hits && listHits(site).length < site.hits.length"
          class="link"
          @click="expanded.add(site.site)"
        >
          {{ t('notice.all_hits', { n: site.hits.length }) }}
        </button>
        <p v-if="site.traffic" class="note">{{ t('notice.traffic', { days: formatDays(site.traffic) }) }}</p>
        <p v-if="site.logs" class="note">{{ t('notice.logs', { days: formatDays(site.logs) }) }}</p>
      </td>
      <td class="block">
        <span v-if="site.block" :class="outcomeTones[site.block.state]" :data-label="t('notice.column.block')">
          {{ formatOutcome(site.block) }}
        </span>
        <p v-if="site.skipped_networks" class="note">
          {{ t('notice.skipped_networks', { list: site.skipped_networks.join(t('word.comma')) }) }}
        </p>
      </td>
      <td class="work">
        <div v-for="ticket in site.tickets" :key="ticket.number">
          <RouterLink :to="casePath({ kind: 'ticket', number: ticket.number })">
            {{ formatTicketState(ticket) }}
          </RouterLink>
          <p v-if="ticket.answer" class="note" translate="no">{{ ticket.answer }}</p>
        </div>
        <p v-for="(host, i) in listOutcomes(site)" :key="i" class="hit host-outcome">
          <bdi class="note">{{ host.name || host.address || t('notice.unknown_host') }}</bdi>
          <span>{{ localizedWording(host.text) }}</span>
        </p>
      </td>
    </DataTable>
  </ContentSection>
</template>

<style scoped>
td {
  padding-block: 8px;
  vertical-align: top;
  white-space: normal;
}
.hit {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  column-gap: 6px;
}
@media (max-width: 700px) {
  .notice-sites :deep(thead) {
    display: none;
  }
  .notice-sites :deep(tr) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    height: auto;
    padding: 8px 16px;
    border-top: 1px solid var(--line);
  }
  .notice-sites td {
    height: auto;
    padding: 2px 0;
    border: 0;
  }
  [data-label]::before {
    content: attr(data-label) ' ';
  }
}
</style>
