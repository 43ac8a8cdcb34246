<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Levels from './Levels.vue'
import NeedList from './NeedList.vue'
import type { Situation } from './situation'
import Parts from '../risk/Parts.vue'
import { usePosture } from '../risk/risk'
import { useOneOf, useScope } from '../../address'
import { total } from '../../books'
import { addressOf, due, momentsOf } from '../../cases'
import { toAlerts, type Figures } from '../../figures'
import Balance from '../../parts/Balance.vue'
import Choice from '../../parts/Choice.vue'
import Deadline from '../../parts/Deadline.vue'
import Ranks from '../../parts/Ranks.vue'
import Region from '../../parts/Region.vue'
import { may } from '../../session'
import { booksOf, nameOf, silentBelow, unheard, type TreeSite } from '../../tree'
import { reason, word } from '../../words/node'
import { clock, count } from '../../words/say'

/** The desk's right column: who must act, then the books, then what the alerts are made of. */
const { s, site, figures } = defineProps<{ s: Situation; site: TreeSite; figures: Figures }>()
const { t } = useI18n()
const books = computed(() => booksOf(site))
const queued = computed(() => books.value.filter((b) => b.pending))
const booksNote = computed(() => {
  if (s.own && site.parent) return t('books.to', { site: nameOf(site.parent) })
  return t(unheard(site) || silentBelow(site).length ? 'books.partly' : 'books.here')
})

const { data: posture } = usePosture()
const { covers } = useScope()
const repairs = computed(() => due.value.filter((d) => d.case.kind === 'ticket' && covers(d.case.site)).slice(0, 4))

const aspects = ['kinds', 'attackers', 'victims'] as const
const aspect = useOneOf('most', aspects)
const options = computed(() => aspects.slice(0, may('alerts') ? 3 : 1).map((value) => ({ value, label: t(`situation.${value}`) })))
const most = computed(() =>
  figures[aspect.value]
    .slice(0, 5)
    .map(({ value, count: n }) => ({ label: reason(value), n, to: toAlerts({ [aspect.value === 'kinds' ? 'kind' : 'q']: value, from: figures.since }) })),
)
const policies = computed(() => [...(s.policies ?? [])].sort((a, b) => Date.parse(b.created) - Date.parse(a.created)).slice(0, 3))
</script>

<template>
  <div class="side">
    <div class="spread head">
      <h2 class="region">{{ t('needs.title') }}</h2>
      <span class="note">{{ t('needs.order') }}</span>
    </div>
    <NeedList class="list" :needs="s.needs" acts />
    <Region :title="t('books.title')" :note="booksNote">
      <RouterLink class="plain books" :to="`/sites/${site.site}`"><Balance :sums="total(books)" /></RouterLink>
    </Region>
    <Region v-if="s.cut && queued.length" :title="t('situation.queue')">
      <RouterLink v-for="(b, i) in queued" :key="b.class" class="plain line" to="/sites">
        <span class="note">{{ i + 1 }}</span>
        <span>{{ word('class', b.class) }}</span>
        <b>{{ count(b.pending) }}</b>
      </RouterLink>
    </Region>
    <Region v-if="posture?.assets" :title="`${t('posture.title')} ${posture.score} / 100`">
      <template #note>
        <RouterLink to="/risk">{{ t('posture.how') }}</RouterLink>
      </template>
      <Parts :posture />
    </Region>
    <Region v-if="repairs.length" :title="t('tickets.by_unit')">
      <template #note>
        <RouterLink to="/tickets">{{ t('word.all') }}</RouterLink>
      </template>
      <RouterLink v-for="{ case: c, clock: k } in repairs" :key="c.number + k.id" class="plain line" :to="addressOf(c)">
        <span>{{ c.unit?.name }}</span>
        <span class="clip second">{{ c.title }}</span>
        <Deadline v-bind="momentsOf(k)" small />
      </RouterLink>
    </Region>
    <Region :title="t('situation.levels')" :note="t('search.span.24h')"><Levels :figures="figures" /></Region>
    <Region :note="t(figures.rough ? 'situation.rough' : 'search.span.1h')">
      <template #title><Choice v-model="aspect" :options="options" :label="t('situation.most')" /></template>
      <Ranks class="most" :lines="most" />
      <p v-if="!most.length" class="note">{{ t('situation.quiet') }}</p>
    </Region>
    <Region v-if="s.own && !s.cut && s.needs.length < 4 && policies.length" :title="t('situation.policies')">
      <RouterLink v-for="p in policies" :key="p.issuer + p.kind + p.name" class="plain line" :to="`/policies/${p.kind}/${encodeURIComponent(p.name)}`">
        <span class="note">{{ clock(p.created).slice(0, 5) }}</span>
        <span class="clip">{{ word('policies.kind', p.kind) }} {{ p.name }} v{{ p.version }}</span>
        <span class="note">{{ t('situation.applied', p.states?.['applied'] ?? 0) }}</span>
      </RouterLink>
    </Region>
  </div>
</template>

<style scoped>
.head {
  height: 48px;
  padding: 0 16px;
}
.list {
  border-block: 1px solid var(--line);
}
.books {
  display: block;
  text-decoration: none;
}
.line {
  display: grid;
  grid-template-columns: auto 1fr auto;
  align-items: center;
  gap: 14px;
  height: 24px;
}
@media (max-width: 700px) {
  .line {
    height: 40px;
  }
}
</style>
