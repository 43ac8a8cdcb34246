<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { remoteSiteName, assetKey } from './risk'
import RiskSummary from './RiskSummary.vue'
import VulnerabilityPanel from './VulnerabilityPanel.vue'
import IssuePolicyDialog from '../policies/IssuePolicyDialog.vue'
import { useParam, useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { useSelectedRow } from '../../list'
import { useLoad } from '../../load'
import BarChart from '../../parts/BarChart.vue'
import EmptyState from '../../parts/EmptyState.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import SplitView from '../../parts/SplitView.vue'
import Tabs from '../../parts/Tabs.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatMinute } from '../../words/time'

/**
 * The assets that some vulnerabilities affect: which are vulnerable, attacked, compromised and fixed, now or at an
 * earlier hour. The vulnerabilities are chosen by a package (an issued vulnerability catalogue), by a search text, or
 * by the number of a security warning. A warning selects the vulnerabilities that its text and its packages name.
 *
 * In the response, `numbers` are the vulnerabilities' CVE, CNVD or CNNVD numbers, and an asset's `weakness` is its
 * vulnerability record. Each of `hours` counts the assets that are `weak` (vulnerable), `attacked`, `fallen`
 * (compromised) and `mended` (fixed).
 * `unsurveyed` counts the assets without a recent scan, and `partial` means that some alerts could not be counted.
 * `total` counts all affected assets, of which `assets` lists those at the greatest risk.
 */
const { t } = useI18n()
/** The sites whose assets are shown, as chosen in the URL. */
const { scope } = useScope()
const [packageParam, q, warning] = [useParam('package'), useParam('q'), useParam('warning')]
const { data: packages } = useLoad((o) => unwrap(client.GET('/api/v1/risk/packages', o)), { every: 10_000 })
/**
 * The chosen package, by default the first. A search text or a warning takes its place, so choosing a package clears
 * both.
 */
const packageName = computed({
  get() {
    if (q.value || warning.value) return ''
    return packageParam.value || (packages.value?.[0]?.name ?? '')
  },
  set(name: string) {
    packageParam.value = name
    q.value = ''
    warning.value = ''
  },
})
const query = () => ({ scope: scope.value, package: packageName.value, q: q.value, warning: warning.value })
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/risk/exposure', { ...o, params: { query: query() } })),
  { every: 5000, watch: query },
)
const chosenVulnerabilityId = useSelectedRow('weakness', () => data.value?.assets.flatMap((a) => a.weakness?.id ?? []))
const issuing = ref(false)

/** The position of the replay slider: 0 is now, -1 is the last full hour, and so on. */
const hourOffset = ref(0)
watch([packageName, q, warning, scope], () => (hourOffset.value = 0))
/** The counts at the chosen hour. `hours` ends with the present, so offset 0 selects its last element. */
const hour = computed(() => data.value?.hours.at(hourOffset.value - 1) ?? data.value?.now)
const hasHappened = (at?: string) => !!at && Date.parse(at) <= Date.parse(hour.value!.at)
/** The fields of an asset that hold when it became vulnerable, was attacked, was compromised and was fixed. */
const milestones = ['weak', 'attacked', 'fell', 'mended'] as const
const rows = computed(
  () => data.value?.assets.filter((a) => milestones.some((milestone) => hasHappened(a[milestone]))) ?? [],
)
const timeline = computed(() =>
  rows.value
    .flatMap((a) =>
      milestones
        .filter((milestone) => hasHappened(a[milestone]))
        .map((milestone) => ({ asset: a, milestone, at: Date.parse(a[milestone]!) })),
    )
    .sort((x, y) => x.at - y.at),
)
const charts = computed(() => [
  {
    title: t('exposure.fixes_chart'),
    series: [
      { name: t('exposure.milestone.mended'), tone: 'low' } as const,
      { name: t('exposure.milestone.weak'), tone: 'medium' } as const,
    ],
    bars: data.value!.hours.map((h) => ({ label: formatMinute(h.at), values: [h.mended, h.weak] })),
  },
  {
    title: t('exposure.attacks_chart'),
    series: [
      { name: t('exposure.not_compromised'), tone: 'high' } as const,
      { name: t('exposure.milestone.fell'), tone: 'critical' } as const,
    ],
    bars: data.value!.hours.map((h) => ({ label: formatMinute(h.at), values: [h.attacked - h.fallen, h.fallen] })),
  },
])
</script>

<template>
  <SplitView
    :side="t(chosenVulnerabilityId ? 'vulnerabilities.title' : 'exposure.timeline')"
    :width="chosenVulnerabilityId ? 480 : 392"
  >
    <Tabs />
    <div class="bar">
      <select v-model="packageName" class="package" :aria-label="t('exposure.package')">
        <option value="" disabled>{{ warning || t('exposure.package') }}</option>
        <option v-for="p in packages" :key="p.issuer + p.name" :value="p.name">{{ p.title }}</option>
      </select>
      <input
        v-model.lazy.trim="q"
        type="search"
        :aria-label="t('exposure.search_placeholder')"
        :placeholder="t('exposure.search_placeholder')"
      />
      <OptionalLink
        v-if="packageName && hasRight('policies')"
        :to="`/policies/catalog/${encodeURIComponent(packageName)}`"
      >
        {{ t('exposure.status_by_site') }}
      </OptionalLink>
      <button v-if="hasRight('issue')" class="button small push" @click="issuing = true">
        {{ t('exposure.import_package') }}…
      </button>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !data.numbers.length" :title="t('exposure.none')" :help="t('exposure.none_help')" />
    <RiskSummary
      v-else-if="data && hour"
      :text="t('exposure.summary', hour)"
      :unsurveyed="data.unsurveyed"
      :partial="data.partial"
    >
      {{
        joinParts(
          ...data.numbers.slice(0, 4),
          data.numbers.length > 4 && t('word.more', { n: data.numbers.length - 4 }),
        )
      }}
    </RiskSummary>
    <template v-if="data?.total && hour">
      <ContentSection>
        <div class="charts">
          <BarChart v-for="c in charts" :key="c.title" v-bind="c" :height="72" :ticks="3" axis />
        </div>
        <label class="replay">
          {{ t('exposure.replay') }}
          <input
            v-model.number="hourOffset"
            type="range"
            :min="1 - data.hours.length"
            max="0"
            :aria-valuetext="formatMinute(hour.at)"
          />
          <b class="number">{{ formatMinute(hour.at) }}</b>
        </label>
      </ContentSection>
      <table class="list">
        <thead>
          <tr>
            <th>{{ t('risk.asset') }}</th>
            <th>{{ t('risk.owner') }}</th>
            <th v-for="milestone in milestones" :key="milestone" class="narrow number">
              {{ t(`exposure.milestone.${milestone}`) }}
            </th>
          </tr>
        </thead>
        <tbody>
          <tr
            v-for="a in rows"
            :key="assetKey(a)"
            :class="{ row: a.weakness }"
            :aria-selected="a.weakness?.id === chosenVulnerabilityId"
            @click="chosenVulnerabilityId = a.weakness?.id ?? ''"
          >
            <td>
              <component :is="a.weakness ? 'button' : 'span'">{{ a.name ?? t('risk.mark.unregistered') }}</component>
              <p class="note">{{ joinParts(a.host, a.weakness?.component) }}</p>
            </td>
            <td>
              {{ a.unit }}
              <p class="note">
                {{ joinParts(remoteSiteName(a.site), a.weakness && t(`vulnerabilities.state.${a.weakness.state}`)) }}
              </p>
            </td>
            <td
              v-for="milestone in milestones"
              :key="milestone"
              class="number"
              :class="hasHappened(a[milestone]) ? { 'bad figure': milestone === 'fell' } : 'note'"
            >
              {{ hasHappened(a[milestone]) ? formatMinute(a[milestone]!) : '—' }}
            </td>
          </tr>
        </tbody>
      </table>
      <ContentSection v-if="data.total > data.assets.length" class="note">
        {{ t('risk.truncated', { n: data.assets.length }) }}
      </ContentSection>
    </template>
    <IssuePolicyDialog v-if="issuing" kind="catalog" @done="issuing = false" />
    <template v-if="chosenVulnerabilityId || data?.total" #side>
      <VulnerabilityPanel
        v-if="chosenVulnerabilityId"
        :id="chosenVulnerabilityId"
        :key="chosenVulnerabilityId"
        @done="reload"
        @close="chosenVulnerabilityId = ''"
      />
      <ContentSection v-else class="course" :title="t('exposure.timeline')">
        <p v-for="{ asset, milestone, at } in timeline" :key="assetKey(asset) + milestone" class="turn">
          <span class="note">{{ formatMinute(at) }}</span>
          {{ asset.name ?? asset.host }}
          <span :class="milestone === 'fell' ? 'bad figure' : 'second'">
            {{ t(`exposure.milestone.${milestone}`) }}
          </span>
        </p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
<style scoped>
.bar .package {
  width: 260px;
}
.charts {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: 32px;
}
.replay,
.turn {
  display: grid;
  grid-template-columns: 76px 1fr 84px;
  align-items: center;
  gap: 8px;
  margin: 0;
}
.turn > :last-child {
  text-align: right;
}
.replay input {
  margin: 0;
  padding: 0;
  accent-color: var(--accent);
}
.narrow {
  width: 104px;
}
</style>
