<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { linkProblemOf } from '../../alert-stats'
import { useKeys } from '../../keys'
import SiteStatusBars from '../../parts/SiteStatusBars.vue'
import { childrenOf, allSites, nameOf, pathTo, offlineSitesBelow, siteOf, stateOf, type TreeSite } from '../../tree'

/**
 * The tree of sites as a list, sites with problems first. `chosen` is the code of the selected site. A large tree is
 * expanded only along the path to that site.
 */
const { root, chosen } = defineProps<{ root: TreeSite; chosen: string }>()
const { t } = useI18n()
const router = useRouter()
const input = ref<HTMLInputElement>()
const filter = ref('')
const isLarge = computed(() => allSites(root).length > 20)

/**
 * Ranks a site: 3 if it is offline, 2 if it has a backlog, 1 if a site below it is offline, and otherwise 0. The state
 * "well" means that the site's link is up and has no backlog.
 */
function problemRank(s: TreeSite): number {
  const state = stateOf(s)
  if (state === 'offline') return 3
  if (state === 'behind') return 2
  return state === 'well' && offlineSitesBelow(s).length > 0 ? 1 : 0
}
const childrenWorstFirst = (s?: TreeSite) => childrenOf(s).sort((a, b) => problemRank(b) - problemRank(a))
const isExpanded = (s: TreeSite) => !isLarge.value || s === root || pathTo(chosen).includes(s)
const visibleSubtree = (s: TreeSite): TreeSite[] =>
  isExpanded(s) ? [s, ...childrenWorstFirst(s).flatMap(visibleSubtree)] : [s]
const sites = computed(() =>
  filter.value ? allSites(root).filter((s) => `${s.site} ${s.name}`.includes(filter.value)) : visibleSubtree(root),
)

function noteOf(s: TreeSite): string {
  const linkProblem = linkProblemOf(s)
  if (linkProblem) return linkProblem
  if (s === root || !s.children.length) return s.site
  return problemRank(s) ? t('sites.silent', offlineSitesBelow(s).length) : t('sites.child_count', s.children.length)
}
function noteClassOf(s: TreeSite) {
  if (s === root || problemRank(s) === 0) return ''
  return stateOf(s) === 'behind' ? 'warn' : 'bad'
}
const siblingsOfChosen = () => childrenWorstFirst(siteOf(siteOf(chosen)?.parent ?? ''))
function moveSelection(list: TreeSite[], by: number) {
  const next = list[list.findIndex((s) => s.site === chosen) + by]
  if (next) void router.push(`/sites/${next.site}`)
}
useKeys([
  { keys: ['j'], labelKey: 'keys.next', handler: () => moveSelection(sites.value, 1) },
  { keys: ['k'], labelKey: 'keys.previous', handler: () => moveSelection(sites.value, -1) },
  {
    keys: ['[', ']'],
    labelKey: 'keys.sibling',
    handler: (e) => moveSelection(siblingsOfChosen(), e.key === ']' ? 1 : -1),
  },
  { keys: ['/'], labelKey: 'keys.filter', handler: () => input.value?.select(), when: () => isLarge.value },
])
</script>

<template>
  <nav :aria-label="t('rail.sites')">
    <p v-if="isLarge">
      <input
        ref="input"
        v-model.trim="filter"
        type="search"
        :placeholder="t('sites.filter')"
        :aria-label="t('sites.filter')"
      />
    </p>
    <RouterLink
      v-for="s in sites"
      :key="s.site"
      class="plain"
      :to="`/sites/${s.site}`"
      :aria-current="s.site === chosen && 'page'"
      :style="{ '--depth': pathTo(s.site).length }"
    >
      <SiteStatusBars :sites="[{ code: s.site, name: s.name, state: stateOf(s) }]" aria-hidden="true" />
      <component :is="s === root ? 'b' : 'span'" class="clip" :class="{ bad: s.link === 'offline' }">
        {{ nameOf(s.site) }}
      </component>
      <span class="note" :class="noteClassOf(s)">
        {{ noteOf(s) }}
      </span>
    </RouterLink>
    <p v-if="!sites.length" class="note">{{ t('search.none') }}</p>
  </nav>
</template>

<style scoped>
p {
  padding: 0 16px 6px;
}
input {
  height: 28px;
}
a {
  display: grid;
  grid-template-columns: auto 1fr auto;
  align-items: center;
  gap: 8px;
  height: 34px;
  padding: 0 14px 0 calc(4px + 12px * var(--depth));
}
a:hover {
  background: var(--hover);
  text-decoration: none;
}
a[aria-current='page'] {
  background: var(--soft);
  box-shadow: inset 2px 0 var(--accent);
}
</style>
