<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import MatchingHosts from './MatchingHosts.vue'
import type { Schemas } from '../../api/client'
import { nameOf } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'

/** How usual a fact is, which hosts have it, and which sites are missing. `ofHost` means that one host is known to have it. */
const { prevalence: p } = defineProps<{ prevalence: Schemas['Prevalence']; ofHost?: boolean }>()
const { t } = useI18n()

const summary = computed(() => {
  if (p.exclusion) return t(`who_else.exclusion.${p.exclusion}`)
  if (!p.hosts) return t('who_else.nobody', { n: p.total_sites - (p.missing_sites ?? 0) })
  const found = formatCount(p.hosts) + (p.lower_bound ? '+' : '')
  const hosts = p.total_hosts ? `${found}/${formatCount(p.total_hosts)}` : found
  return [
    p.outbreak ? t('who_else.outbreak') : t(p.common ? 'who_else.common' : 'who_else.rare'),
    t('who_else.counts', { hosts, sites: `${p.sites}/${p.total_sites}` }),
    p.shared && t('who_else.shared'),
    p.first_seen && t('who_else.first_seen', { time: formatMinute(p.first_seen) }),
  ]
    .filter(Boolean)
    .join(' · ')
})
const othersMissing = computed(
  () => (p.missing_sites ?? 0) - [p.pending, p.not_searched, p.partial].flatMap((sites) => sites ?? []).length,
)
const formatSites = (codes: string[]) => formatNames(codes.map((code) => nameOf(code)))
</script>

<template>
  <div class="who-else">
    <p class="note">
      {{ summary }}
      <span v-if="p.pending">· {{ t('who_else.pending', { sites: formatSites(p.pending) }) }}</span>
      <span v-if="p.not_searched">· {{ t('who_else.not_searched', { sites: formatSites(p.not_searched) }) }}</span>
      <span v-if="p.partial">· {{ t('who_else.partial', { sites: formatSites(p.partial) }) }}</span>
      <span v-if="othersMissing > 0">· {{ t('who_else.others_missing', { n: othersMissing }) }}</span>
    </p>
    <MatchingHosts v-if="p.matches && (!ofHost || p.hosts > 1)" :hosts="p.matches" listed />
  </div>
</template>
