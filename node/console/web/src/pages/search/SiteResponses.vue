<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { timeoutSeconds } from './search'
import { useScope } from '../../url-state'
import type { Schemas } from '../../api/client'
import { sum } from '../../alert-stats'
import SideSection from '../../parts/SideSection.vue'
import SiteStatusBars from '../../parts/SiteStatusBars.vue'
import { siteOnly } from '../../scope'
import { nameOf, pathTo, type LinkState } from '../../tree'
import { translateServerText } from '../../words/node'
import { formatCount } from '../../words/format'

type Answer = Schemas['SiteAnswer']

/**
 * Lists the sites that were queried. Those that did not answer come first. If there are many sites, counties are
 * counted with their city. Clicking a name narrows the search to that site.
 */
const { answers } = defineProps<{ answers: Answer[] }>()
/** Whether to repeat the search when an offline site is back. */
const follow = defineModel<boolean>('follow', { required: true })
const { t } = useI18n()
const route = useRoute()
const { site } = useScope()
const linesShownMax = 7
const showAll = ref(false)

/**
 * Builds the line of one site from its answers and those of the sites counted with it. The state is "well" if all
 * answered in full, "behind" if the answers are incomplete, and "offline" if none answered.
 */
function lineOf(code: string, list: Answer[]) {
  const failed = list.filter((a) => a.status !== 'answered')
  const ownFailure = failed.find((a) => a.site === code)
  const anyAnswered = list.some((a) => a.status === 'answered' || a.status === 'partial')
  const failureState = anyAnswered ? 'behind' : 'offline'
  const state: LinkState = failed.length ? failureState : 'well'
  const took = `${formatCount(Math.max(...list.map((a) => a.elapsed_ns)) / 1e6)} ms`
  let note = took
  if (ownFailure) note = t(`search.status.${ownFailure.status}`)
  else if (failed.length) note = t('search.sites_responded', { n: list.length - failed.length, of: list.length })
  // `from_copy` means that a copy of the site's alerts was searched instead of the site itself.
  const copied = list.some((a) => a.from_copy)
  const to = { query: { ...route.query, scope: list.length > 1 ? code : siteOnly(code) } }
  return {
    code,
    name: nameOf(code),
    state,
    note: copied ? t('site_health.from_local_copy', { status: note }) : note,
    copied,
    to,
    why: translateServerText(failed[0]?.reason),
    rows: sum(list.map((a) => a.rows)),
  }
}
const lines = computed(() => {
  function groupCodeOf(a: Answer) {
    if (answers.length <= linesShownMax) return a.site
    const directChild = pathTo(a.site).find((s) => s.parent === site.value?.site)
    return directChild?.site || a.site
  }
  return [...new Set(answers.map(groupCodeOf))].sort().map((code) =>
    lineOf(
      code,
      answers.filter((a) => groupCodeOf(a) === code),
    ),
  )
})
const ranked = computed(() =>
  [...lines.value].sort((a, b) => Number(a.state === 'well') - Number(b.state === 'well') || b.rows - a.rows),
)
const shown = computed(() => ranked.value.filter((l, i) => showAll.value || i < linesShownMax || l.state !== 'well'))
const tone = { well: '', none: '', behind: 'warn', offline: 'bad' }
const tally = computed(() =>
  (['well', 'behind', 'offline'] as const).map((state) => ({
    state,
    n: lines.value.filter((l) => l.state === state).length,
  })),
)
</script>

<template>
  <SideSection class="answered" :title="t('search.site_responses')" :note="t('search.timeout', { n: timeoutSeconds })">
    <SiteStatusBars :sites="lines" tall />
    <p class="spread note">
      <span v-for="x in tally" :key="x.state">
        <b :class="x.n ? tone[x.state] : ''">{{ x.n }}</b>
        {{ t(`search.response_count.${x.state}`) }}
      </span>
    </p>
    <label v-if="answers.some((a) => a.status === 'offline')" class="spread">
      {{ t('search.retry_on_reconnect') }}
      <input v-model="follow" type="checkbox" />
    </label>
    <ul>
      <li v-for="l in shown" :key="l.code" :class="tone[l.state]">
        <RouterLink class="plain" :to="l.to" :title="l.why" :aria-current="false">
          <SiteStatusBars :sites="[l]" aria-hidden="true" />
          <span class="clip">{{ l.name }}</span>
          <span class="note clip" :class="tone[l.state]">{{ l.note }}</span>
          <b>{{ l.state === 'offline' && !l.copied ? '—' : formatCount(l.rows) }}</b>
        </RouterLink>
      </li>
    </ul>
    <button v-if="shown.length < lines.length" class="link" @click="showAll = true">
      {{ t('word.more', { n: lines.length - shown.length }) }}
    </button>
  </SideSection>
</template>

<style scoped>
.tall {
  flex-wrap: wrap;
  margin: 6px 0;
}
label,
ul {
  margin: 10px -16px 0;
  padding: 10px 16px 0;
  border-top: 1px solid var(--line);
}
a {
  display: grid;
  grid-template-columns: auto 64px 1fr auto;
  align-items: center;
  gap: 10px;
  height: 30px;
}
button {
  height: 24px;
  margin-left: 15px;
}
</style>
