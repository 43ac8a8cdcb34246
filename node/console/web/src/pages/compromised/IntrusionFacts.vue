<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatLogTime } from './checks'
import type { HostStory } from './story'
import WhoElse from './WhoElse.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { siteOnly } from '../../scope'
import { hasRight } from '../../session'

type Fact = NonNullable<HostStory['facts']>[number]

/** The facts of an intrusion, the earliest first. `site` stores their events; a check of files has none. */
const {
  facts,
  searched,
  site = '',
} = defineProps<{ facts: Fact[]; searched?: HostStory['who_else']; partial?: boolean; site?: string }>()
const { t, te } = useI18n()

const maxFoldedFacts = 12
const showsAll = ref(false)
const shown = computed(() => (showsAll.value ? facts : facts.slice(0, maxFoldedFacts)))

const findPrevalence = ({ kind, value }: Fact) =>
  searched?.find((s) => s.kind === kind && s.value === value)?.prevalence

function formatLabel({ kind, role }: Fact) {
  const withRole = `intrusion_facts.label.${kind}_${role}`
  return te(withRole) ? t(withRole) : t(`intrusion_facts.label.${kind}`)
}

function formatDetail({ kind, detail }: Fact) {
  if (kind === 'page') return t('intrusion_facts.parameter', { name: detail })
  return kind === 'address' || kind === 'next_host' ? t('intrusion_facts.port', { port: detail }) : detail
}

function formatSource({ event }: Fact) {
  if (!event) return t('intrusion_facts.alert')
  return event.log === 'inventory' ? t('intrusion_facts.inventory') : event.log
}

/** Links to the fact's event, or else to its alert. No text of the intruder enters the search. */
function linkToSource({ event, group }: Fact) {
  if (!site || !hasRight('alerts')) return undefined
  if (!event?.stored_at) return group && `/alerts/${encodeURIComponent(group)}`
  const at = Date.parse(event.stored_at)
  const period = { from: new Date(at - 1000).toJSON(), to: new Date(at + 1000).toJSON() }
  const q = `event.sequence:=${JSON.stringify(event.sequence)}`
  return { path: '/search', query: { in: event.store, q, scope: siteOnly(site), ...period } }
}
</script>

<template>
  <div class="intrusion-facts">
    <ul :aria-label="t('intrusion_facts.title')">
      <li v-for="fact in shown" :key="fact.kind + fact.value">
        <time class="note" :datetime="fact.time">{{ formatLogTime(fact.time) }}</time>
        <span class="second label">{{ formatLabel(fact) }}</span>
        <div class="value">
          <bdi class="mono" translate="no">{{ fact.value }}</bdi>
          <bdi v-if="fact.detail" class="note" translate="no">{{ formatDetail(fact) }}</bdi>
          <span v-if="fact.common" class="tag">{{ t('intrusion_facts.common') }}</span>
          <WhoElse v-if="findPrevalence(fact)" :prevalence="findPrevalence(fact)!" of-host />
        </div>
        <span class="note" translate="no">
          <OptionalLink :to="linkToSource(fact)">{{ formatSource(fact) }}</OptionalLink>
        </span>
      </li>
    </ul>
    <button v-if="shown.length < facts.length" class="button small" @click="showsAll = true">
      {{ t('intrusion_facts.show_all', { n: facts.length }) }}
    </button>
    <p v-if="partial" class="note">{{ t('intrusion_facts.partial') }}</p>
  </div>
</template>

<style scoped>
li {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  column-gap: 16px;
  padding-block: 4px;
}
li + li {
  border-top: 1px solid var(--line);
}
.label {
  width: 8.5em;
}
.value {
  flex: 1 1 220px;
  min-width: 0;
  overflow-wrap: anywhere;
}
bdi {
  display: inline-block;
  margin-right: 8px;
}
a {
  text-decoration: underline;
}
</style>
