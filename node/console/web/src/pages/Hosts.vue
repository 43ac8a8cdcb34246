<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import TableToggle from '../parts/TableToggle.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import Baseline from './hosts/Baseline.vue'
import HostsBelow from './hosts/HostsBelow.vue'
import HostList from './hosts/HostList.vue'
import HostPanel from './hosts/HostPanel.vue'
import { scoreTone } from './hosts/hosts'
import EnrolHostsDialog from './hosts/EnrolHostsDialog.vue'
import ScoreTrend from './hosts/ScoreTrend.vue'
import Updates from './hosts/Updates.vue'

/**
 * Hosts with an agent: their overall state, the shortcomings of each, and the updates sent to them. `data.below` holds
 * the statistics of the sites below. Adding hosts needs the right 'issue', which is the right to issue policies.
 */
const { t } = useI18n()
const views = { hosts: HostList, updates: Updates, baseline: Baseline }
const viewNames = ['hosts', 'updates', 'baseline'] as const
const view = useEnumParam('view', viewNames)
const host = useParam('host')
const inviting = ref(false)
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/fleet', o)), { every: 2000 })
/**
 * The statistics of this site's own hosts. `sound`, `fair` and `poor` count the hosts with a high, medium and low
 * score. `in_use` counts those with a vulnerability in a running program.
 */
const ownFleet = computed(() => data.value?.here)
</script>

<template>
  <SplitView :side="t('hosts.column.host')" :width="460">
    <Tabs>
      <AddButton v-if="hasRight('issue')" @click="inviting = true">{{ t('hosts.add_hosts') }}</AddButton>
    </Tabs>
    <ErrorMessage :text="error" />
    <div v-if="ownFleet && ownFleet.sound + ownFleet.fair + ownFleet.poor" class="fleet">
      <p :title="t('hosts.score_formula')">
        <b class="score" :class="scoreTone(ownFleet.score)">{{ ownFleet.score }}</b>
        <span class="note">{{ t('hosts.fleet_score') }}</span>
      </p>
      <div>
        <h2 class="title">{{ t(ownFleet.in_use ? 'hosts.summary_vulnerable' : 'hosts.summary', { ...ownFleet }) }}</h2>
        <p class="second">{{ t('hosts.status_counts', { ...ownFleet }) }}</p>
        <p class="note"><TableToggle /></p>
      </div>
      <ScoreTrend :points="ownFleet.trend" />
    </div>
    <component :is="views[view]">
      <SegmentedControl
        v-model="view"
        :label="t('hosts.title')"
        :options="viewNames.map((value) => ({ value, label: t(`hosts.view.${value}`) }))"
      />
    </component>
    <HostsBelow v-if="data?.below && view === 'hosts'" :fleets="data.below" />
    <EnrolHostsDialog v-if="inviting" @close="inviting = false" />
    <template v-if="host && data" #side>
      <HostPanel :key="host" :name="host" :fleet="data" @close="host = ''" />
    </template>
  </SplitView>
</template>

<style scoped>
.fleet {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr) 30%;
  gap: 24px;
  align-items: start;
  padding: 16px 20px 12px;
  border-bottom: 1px solid var(--line);
}
.score {
  display: block;
  font-size: 36px;
  line-height: 44px;
}
</style>
