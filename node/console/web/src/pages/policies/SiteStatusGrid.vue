<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../../url-state'
import type { Schemas } from '../../api/client'
import TableToggle from '../../parts/TableToggle.vue'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { allSites, nameOf, placeOf, tree } from '../../tree'
import { translateValue } from '../../words/node'
import { formatTime } from '../../words/format'
import PolicyStateIcon from './PolicyStateIcon.vue'
import { policyStates, sitesInStates, type PolicySiteStatus } from './policy'

/**
 * The state of a policy at each site, as a grid with one cell for each site. The cells are grouped in branches: one for
 * this site alone, and one for each child with its descendants. The table view also shows the state of each node.
 */
const { sites, nodes } = defineProps<{ sites: PolicySiteStatus[]; nodes: Schemas['PolicyState'][] }>()
const { t } = useI18n()
const showsTable = useParam('table')
const branches = computed(() => {
  const byCode = new Map(sites.map((s) => [s.site, s]))
  const branchRoots = tree.root ? [{ ...tree.root, children: [] }, ...tree.root.children] : []
  return branchRoots
    .map((root) => ({ code: root.site, sites: allSites(root).flatMap((s) => byCode.get(s.site) ?? []) }))
    .filter((b) => b.sites.length)
})
const legend = computed(() => policyStates.filter((s) => s === 'applied' || sitesInStates(sites, s).length))
const describeState = (s: PolicySiteStatus) => `${nameOf(s.site)} ${t(`policies.site_state.${s.state}`)}`
const nodesOf = (s: PolicySiteStatus) =>
  nodes
    .filter((n) => n.site === s.site)
    .map((n) => `${n.node} v${n.version} ${translateValue('policies.site_state', n.state)}`)
    .join(' · ')
const columns = computed(() => [
  t('policies.site'),
  t('policies.state'),
  t('policies.nodes'),
  { label: t('word.time'), number: true },
])
</script>

<template>
  <ContentSection :title="t('policies.sites')" :note="showsTable ? '' : t('policies.grid_legend')">
    <template #end>
      <span v-for="s in legend" :key="s" class="inline note legend">
        <PolicyStateIcon :state="s" />
        {{ t(`policies.site_state.${s}`) }}
        <b>{{ sitesInStates(sites, s).length }}</b>
      </span>
      <TableToggle />
    </template>
    <DataTable v-if="showsTable" v-slot="{ row: s }" :columns :rows="sites" row-key="site">
      <td>
        <RouterLink class="plain" :to="`/sites/${s.site}`">{{ placeOf(s.site) }}</RouterLink>
      </td>
      <td>
        <span class="inline">
          <PolicyStateIcon :state="s.state" />
          {{ t(`policies.site_state.${s.state}`) }}
        </span>
      </td>
      <td class="second">{{ nodesOf(s) }}</td>
      <td class="number second">{{ s.at && formatTime(s.at, true) }}</td>
    </DataTable>
    <ul v-else class="branches">
      <li v-for="b in branches" :key="b.code">
        <RouterLink class="plain" :to="`/sites/${b.code}`">{{ nameOf(b.code) }}</RouterLink>
        <span class="cells" role="img" :aria-label="b.sites.map(describeState).join(', ')">
          <PolicyStateIcon
            v-for="s in b.sites"
            :key="s.site"
            :state="s.state"
            :wide="s.site === b.code"
            :title="describeState(s)"
          />
        </span>
        <span v-if="b.sites.every((s) => s.state === 'unknown')" class="note bad">
          {{ t('policies.site_state.unknown') }}
        </span>
        <span v-else class="note" :class="{ bad: sitesInStates(b.sites, 'refused').length }">
          {{ sitesInStates(b.sites, 'applied').length }}/{{ b.sites.length }}
        </span>
      </li>
    </ul>
  </ContentSection>
</template>

<style scoped>
.legend {
  margin-right: 8px;
}
.branches {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(280px, 1fr));
  gap: 0 28px;
}
li {
  display: flex;
  align-items: center;
  gap: 12px;
  min-height: 49px;
  border-top: 1px solid var(--line);
}
.cells {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  gap: 3px;
}
</style>
