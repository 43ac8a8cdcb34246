<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ActionItemList from './ActionItemList.vue'
import Coverage from './Coverage.vue'
import GroupTrend from './GroupTrend.vue'
import Headline from './Headline.vue'
import HostList from './HostList.vue'
import LandMap from './LandMap.vue'
import LatestHosts from './LatestHosts.vue'
import Ranking from './Ranking.vue'
import SetupSteps from './SetupSteps.vue'
import StatusLine from './StatusLine.vue'
import TopAttackers from './TopAttackers.vue'
import TopVulnerabilities from './TopVulnerabilities.vue'
import { useActionItems } from './action-items'
import { useScopedLoad } from './scoped-load'
import type { Situation } from './situation'
import { client, unwrap } from '../../api/client'
import { useParam } from '../../url-state'
import SideSection from '../../parts/SideSection.vue'
import TableToggle from '../../parts/TableToggle.vue'
import { hasRight } from '../../session'
import { setup } from '../../setup'
import type { TreeSite } from '../../tree'

/**
 * The home view for duty officers. It lists the compromised hosts, with their regions and the pending action items in a
 * side column.
 *
 * `situation.own` means that this site is selected. `situation.land` is the map of the sites below: null if there is
 * none, and undefined while it loads. `places` are the child sites, and `pulses` those with newly compromised hosts.
 */
const { situation } = defineProps<{ situation: Situation; site: TreeSite }>()
const { t } = useI18n()
const showsTable = useParam('table')
// `items` are the tasks that need a person. `faults` are those of them that concern the platform itself.
const { items, faults, isLoaded } = useActionItems()
const { data: stillIsolated } = useScopedLoad(30_000, async (scope, o) => {
  if (!hasRight('alerts') || setup.value?.complete) return undefined
  const query = { scope, still_isolated: true, limit: 1 }
  return unwrap(client.GET('/api/v1/compromised/hosts', { ...o, params: { query } }))
})
/** This site's unfinished setup checklist, which replaces the host list while there are no hosts to list. */
const openSetup = computed(() => {
  const counts = situation.summary?.counts
  const hasNoHosts = counts && !counts.compromised && !counts.highly_suspect && !stillIsolated.value?.total
  return situation.own && hasNoHosts && !setup.value?.complete ? setup.value : undefined
})
</script>

<template>
  <div class="desk" :class="{ mapped: situation.hasSitesBelow }">
    <div class="findings">
      <Headline class="opening" :situation><slot /></Headline>
      <SetupSteps v-if="openSetup" class="hosts" :steps="openSetup.steps" />
      <HostList v-else-if="hasRight('alerts')" class="hosts" :campaigns="situation.summary?.campaigns" />
      <section v-else class="hosts padded">
        <h2 class="region">{{ t('latest_hosts.title') }}</h2>
        <LatestHosts :hosts="situation.summary?.latest" />
        <p class="note">{{ t('latest_hosts.no_right') }}</p>
      </section>
      <div class="halves">
        <TopAttackers :list="situation.attackers" />
        <GroupTrend v-if="hasRight('alerts')" class="padded trend" :groups="situation.groups" :height="170" />
      </div>
    </div>
    <div class="side">
      <SideSection v-if="situation.hasSitesBelow" class="regions" :title="t('ranking.title.regions')">
        <template #note><TableToggle v-if="situation.land" /></template>
        <Ranking v-if="showsTable || situation.land === null" :situation of="regions" linked />
        <div v-else class="map">
          <LandMap
            v-if="situation.land"
            :land="situation.land"
            :site
            :places="situation.places"
            :pulses="situation.pulses"
            legend
          />
        </div>
      </SideSection>
      <section class="todo">
        <h2 class="region">{{ t('action_items.title') }}</h2>
        <ActionItemList :items :is-loaded />
      </section>
      <SideSection :title="t('monitored.title')">
        <template #note>
          <RouterLink v-if="situation.hasSitesBelow" to="/sites/health">{{ t('site_health.title') }}</RouterLink>
          <RouterLink v-else-if="situation.own" to="/sensors">
            {{ t(hasRight('system') ? 'monitored.add' : 'situation.view_sensors') }}
          </RouterLink>
        </template>
        <Coverage :situation :site />
      </SideSection>
      <TopVulnerabilities v-if="hasRight('alerts')" />
      <StatusLine v-if="situation.own && isLoaded" class="status" :fault-count="faults.length" />
    </div>
  </div>
</template>

<style scoped>
.desk {
  display: grid;
  grid: minmax(0, 1fr) / minmax(0, 1fr) clamp(320px, 26%, 440px);
  height: 100%;
}
.mapped {
  grid-template-columns: minmax(0, 1fr) clamp(340px, 32%, 600px);
}
.findings,
.side {
  display: flex;
  flex-direction: column;
  overflow: auto;
}
.side {
  border-left: 1px solid var(--line);
}
.hosts,
.halves {
  border-top: 1px solid var(--line);
}
.padded {
  padding: 11px 20px;
}
.halves {
  flex: 1;
  display: flex;
}
.halves > * {
  flex: 4;
  min-width: 0;
}
.halves > .trend {
  flex: 3;
  border-left: 1px solid var(--line);
}
.map {
  display: grid;
  aspect-ratio: 4 / 3;
}
.todo {
  border-bottom: 1px solid var(--line);
}
.todo h2 {
  padding: 12px 16px;
  border-bottom: 1px solid var(--line);
}
.side > :nth-last-child(2):has(+ .status) {
  border-bottom: 0;
}
.status {
  position: sticky;
  bottom: 0;
  margin-top: auto;
}
@media (max-width: 700px) {
  .desk {
    display: flex;
    flex-direction: column;
    height: auto;
  }
  .findings,
  .side,
  .halves {
    display: contents;
  }
  /* The sections that call for action come first. */
  .opening,
  .hosts,
  .todo {
    order: -1;
  }
  .todo,
  .regions,
  .halves > .trend {
    border-top: 1px solid var(--line);
    border-left: 0;
  }
  .halves > *,
  .halves > .trend {
    flex: none;
  }
  .map {
    aspect-ratio: 1;
  }
  .status {
    position: static;
  }
}
</style>
