<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import PathGraph from './PathGraph.vue'
import { remoteSiteName, endpointOf, vulnerabilityTitle } from './risk'
import RiskSummary from './RiskSummary.vue'
import VulnerabilityPanel from './VulnerabilityPanel.vue'
import { useParam, useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { useSelectedRow } from '../../list'
import { useLoad } from '../../load'
import TableToggle from '../../parts/TableToggle.vue'
import EmptyState from '../../parts/EmptyState.vue'
import SplitView from '../../parts/SplitView.vue'
import Tabs from '../../parts/Tabs.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/**
 * Shows the paths by which an attacker could reach important assets, and where to begin fixing.
 *
 * In a step, `how` says how the attacker reaches the machine, `weakness` is the vulnerability used, and `paths` counts
 * the paths through the machine.
 *
 * In the response, `total` counts all paths, including those that are not listed. `important` counts all important
 * assets, whether or not they are reachable. `unsurveyed` counts the assets that were not scanned recently.
 */
const { t } = useI18n()
const { scope } = useScope()
const table = useParam('table')
const query = () => ({ scope: scope.value })
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/risk/paths', { ...o, params: { query: query() } })),
  { every: 5000, watch: query },
)
/** The ID of the vulnerability that the side panel shows. Keyboard shortcuts move it through the listed IDs. */
const chosen = useSelectedRow('weakness', () => [
  ...new Set(data.value?.paths.flat().flatMap((s) => s.weakness?.id ?? [])),
])
/** The suggested place to begin. The server lists first the path whose first machine lies on the most paths. */
const firstStep = computed(() => data.value?.paths[0]?.[0])
</script>

<template>
  <SplitView :side="t('vulnerabilities.title')" :width="480">
    <Tabs />
    <ErrorMessage :text="error" />
    <template v-if="data">
      <RiskSummary
        :text="t(firstStep ? 'paths.summary' : 'paths.summary_none', { n: data.total, all: data.important })"
        :unsurveyed="data.unsurveyed"
      >
        {{
          firstStep
            ? t('paths.fix_first', { name: firstStep.name ?? firstStep.host, n: firstStep.paths })
            : t('paths.basis')
        }}
      </RiskSummary>
      <div class="bar">
        <span class="note">
          {{
            joinParts(
              t('paths.legend'),
              data.total > data.paths.length && t('risk.truncated', { n: data.paths.length }),
            )
          }}
        </span>
        <TableToggle class="push" icon />
      </div>
      <EmptyState v-if="!firstStep" :title="t('paths.empty')" :help="t('paths.empty_help')" />
      <table v-else-if="table" class="list">
        <thead>
          <tr>
            <th>{{ t('paths.target') }}</th>
            <th>{{ t('paths.step') }}</th>
            <th>{{ t('risk.asset') }}</th>
            <th>{{ t('vulnerabilities.title') }}</th>
          </tr>
        </thead>
        <tbody v-for="(path, n) in data.paths" :key="n">
          <tr v-for="(s, i) in path" :key="i">
            <td>{{ i ? '' : joinParts(remoteSiteName(s.site), path.at(-1)!.name) }}</td>
            <td>{{ i + 1 }}. {{ t(`paths.how.${s.how}`) }}</td>
            <td>{{ joinParts(s.name, endpointOf(s)) }}</td>
            <td>
              <button v-if="s.weakness" class="link" @click="chosen = s.weakness.id">
                {{ vulnerabilityTitle(s.weakness) }}
              </button>
              <template v-else>{{ t(`paths.no_vulnerability.${s.how}`) }}</template>
            </td>
          </tr>
        </tbody>
      </table>
      <div v-else class="drawing"><PathGraph :paths="data.paths" :chosen /></div>
    </template>
    <template v-if="chosen" #side>
      <VulnerabilityPanel :id="chosen" :key="chosen" @done="reload" @close="chosen = ''" />
    </template>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
<style scoped>
.drawing {
  overflow-x: auto;
}
</style>
