<script setup lang="ts">
import { Footprints, Waypoints } from '@lucide/vue'
import { computed, type Component } from 'vue'
import { useI18n } from 'vue-i18n'
import { addressLink } from '../assets/assets'
import ClassGuidance from './ClassGuidance.vue'
import { formatEndpoint } from './group'
import RuleMatch from './RuleMatch.vue'
import { escapeText } from '../evidence/text'
import IntelVerdict from '../intel/Verdict.vue'
import Guidance from '../policies/Guidance.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { replayNote } from '../../replayed'
import { hasRight } from '../../session'
import { tree } from '../../tree'
import { formatBytes } from '../../words/format'
import AlertWebsite from '../websites/AlertWebsite.vue'
import { entityOf } from '../../words/node'

/** Why an alert was raised, its endpoints, and related items. */
const {
  alert: a,
  group,
  exhibit,
} = defineProps<{
  alert: Schemas['PlacedAlert']
  group: string
  builtin?: Schemas['BuiltinDetection']
  exhibit?: Schemas['Exhibit']
}>()
const { t, locale } = useI18n()
// A feature links from its alerts to its page with an AlertLink.vue in its folder, so it can be removed without a change here.
const featureLinks = import.meta.glob<Component>('../*/AlertLink.vue', { eager: true, import: 'default' })
const rule = useLoad(async (o) =>
  hasRight('policies')
    ? unwrap(client.GET('/api/v1/triage/groups/{id}/rule', { ...o, params: { path: { id: group } } }))
    : undefined,
)

const ruleText = computed(() => exhibit?.rule || rule.data.value?.text || '')
const sessionSummary = computed(() => {
  const e = exhibit
  const protocols = [a.proto, a.app_proto]
    .filter((p) => p && p !== 'unknown')
    .join(' / ')
    .toUpperCase()
  if (!e?.capture) return protocols
  const [sent, received] = e.packets.map((n, i) => t('alerts.flow.amount', { n, bytes: formatBytes(e.bytes[i]!) }))
  return t('alerts.flow.figures', { protocols, sent, received, seconds: (e.span_ns / 1e9).toFixed(2) })
})
/** The rows of the flow's table, each as [translation key, text, address to link to]. */
const facts = computed(() =>
  [
    ['column.source', formatEndpoint(a.src_ip, a.src_port), a.src_ip],
    ['column.target', formatEndpoint(a.dest_ip, a.dest_port), a.dest_ip],
    ['flow.asset', [a.asset, a.unit, entityOf(a.entity)].filter(Boolean).join(' · ')],
    ['flow.session', sessionSummary.value],
    ['flow.replay', replayNote(a, true)],
  ].filter(([, value]) => value),
)
const suspect = computed(() => a.attacker || a.src_ip)
const system = computed(() => a.metadata?.business_system?.[0])
const traceable = computed(() => system.value && a.events?.length && a.origin === tree.root?.site)
</script>

<template>
  <section>
    <header class="spread">
      <h3>{{ t('alerts.why.title') }}</h3>
      <RouterLink v-if="a.sid && rule.data.value?.text" :to="`/policies/rules/sid/${a.sid}`">
        {{ t('alerts.why.open') }}
      </RouterLink>
      <RouterLink
        v-else-if="builtin && hasRight('policies')"
        :to="{ path: '/policies/builtin', query: { text: builtin.id, id: builtin.id } }"
      >
        {{ t('alerts.why.open') }}
      </RouterLink>
    </header>
    <Guidance v-if="builtin" :detection="builtin" />
    <ClassGuidance :alert="a" />
    <p v-for="reason in a.metadata?.[locale === 'zh' ? 'why_zh' : 'why']" :key="reason" class="reason">
      {{ escapeText(reason) }}
    </p>
    <RuleMatch :rule="ruleText" :signature="!!a.sid" :hits="exhibit?.hits" />
    <ErrorMessage :text="rule.error.value" />
    <p v-if="!ruleText && !rule.busy.value && !a.metadata?.why && !builtin" class="second">
      {{ a.indicator ? t('alerts.why.indicator', { name: a.indicator }) : a.msg }}
    </p>
    <IntelVerdict v-if="a.detector === 'intel' && a.indicator && hasRight('alerts')" :value="a.indicator" />
    <p v-if="a.line" class="line mono">{{ escapeText(a.line) }}</p>
    <component :is="link" v-for="(link, file) in featureLinks" :key="file" :alert="a" />
    <p v-if="a.sid && exhibit && !exhibit.hits" class="note after">{{ t('alerts.why.no_bytes') }}</p>
  </section>
  <section v-if="facts.length">
    <header>
      <h3>{{ t('alerts.flow.title') }}</h3>
    </header>
    <dl>
      <template v-for="[name, value, ip] in facts" :key="name">
        <dt>{{ t(`alerts.${name}`) }}</dt>
        <dd v-if="ip">
          <RouterLink :to="addressLink(ip, a.origin)">{{ value }}</RouterLink>
        </dd>
        <dd v-else>{{ value }}</dd>
      </template>
    </dl>
  </section>
  <section v-if="a.detector === 'website' || traceable || suspect" class="evidence">
    <header>
      <h3>{{ t(a.detector === 'website' ? 'alerts.evidence.title' : 'evidence.related') }}</h3>
    </header>
    <AlertWebsite v-if="a.detector === 'website'" :alert="a" />
    <p v-if="traceable" class="item">
      <Footprints class="icon" aria-hidden="true" />
      {{ t('business.trace.lead') }}
      <RouterLink
        class="link"
        :to="{ path: '/watch/business', query: { system: `${a.origin}/${system}`, alert: a.id } }"
      >
        {{ t('business.trace.title') }}
      </RouterLink>
    </p>
    <p v-if="suspect" class="item">
      <Waypoints class="icon" aria-hidden="true" />
      {{ t('alerts.evidence.related', { source: suspect }) }}
      <RouterLink class="link" :to="{ path: '/alerts', query: { q: suspect, span: '7d' } }">
        {{ t('alerts.evidence.show') }}
      </RouterLink>
    </p>
  </section>
</template>

<style scoped>
.reason {
  margin-bottom: 8px;
  overflow-wrap: anywhere;
}
header a,
.after {
  font-size: 12px;
}
.after,
.line {
  margin-top: 8px;
}
.line {
  padding: 6px 12px;
  border: 1px solid var(--line);
  border-radius: 6px;
  white-space: pre-line;
  overflow-wrap: anywhere;
}
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 3px 28px;
}
dt {
  color: var(--ink3);
}
dd {
  overflow-wrap: anywhere;
}
.item {
  display: flex;
  align-items: center;
  gap: 8px;
  min-height: 28px;
  overflow-wrap: anywhere;
}
.item .link {
  margin-left: auto;
  white-space: nowrap;
}
</style>
