<script setup lang="ts">
import { ChevronDown, ChevronUp } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import BlockStatus from './BlockStatus.vue'
import CloudVerdicts from './CloudVerdicts.vue'
import {
  dayMs,
  submitDecision,
  formatExpiry,
  formatIndicatorKind,
  shareIndicator,
  sourceName,
  indicatorLink,
  trimmed,
  indicatorValue,
} from './intel'
import SightingTimeline from './SightingTimeline.vue'
import { creditedTitle } from '../alerts/group'
import EditDialog from '../dispatch/EditDialog.vue'
import { useScope } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { useAction, useLoad, type CallOptions } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import Meter from '../../parts/Meter.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf, tree } from '../../tree'
import { formatTime, formatCount, formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'

type Decision = Schemas['IntelDecision']

/**
 * The side panel of one threat indicator: its sources, where it was first seen, its blocks and its alerts. `place` is
 * its position in the list, such as "3 / 40".
 *
 * The indicator's `voices` hold the verdict of each source. Its `sightings` say where it was seen, the earliest first.
 * `kin` lists related indicators, and `search` is the query that finds its events.
 *
 * A verdict's `weight` is the product of its `confidence`, the source's reliability (`trust`) and its freshness. A user
 * changes this site's verdict by submitting a decision, whose `act` is "add", "dismiss" (false positive), "tag" or
 * "withdraw".
 */
const { id } = defineProps<{ id: string; place: string }>()
const emit = defineEmits<{ step: [by: number]; done: []; close: [] }>()
const { t } = useI18n()
const { scope } = useScope()
const { run, error } = useAction()
const loadIndicator = (o: CallOptions) =>
  unwrap(client.GET('/api/v1/intel/entry', { ...o, params: { query: { key: id, scope: scope.value } } }))
const { data: indicator, error: loadError, reload } = useLoad(loadIndicator, { every: 2000, watch: () => scope.value })

/** The address, domain or other value of the indicator. `id` is this value with a prefix that names its kind. */
const value = indicatorValue(id)
async function loadAlertGroups(o: CallOptions) {
  // The API limits the length of the search text, so a long value is cut. The filter below compares the whole value.
  const { groups } = await unwrap(
    client.GET('/api/v1/triage/groups', {
      ...o,
      params: { query: { scope: scope.value, q: value.slice(0, 200), limit: 1000 } },
    }),
  )
  return groups
    .filter((g) => g.indicator === id || g.source === value || g.target === value)
    .sort((a, b) => a.level - b.level)
}
const { data: groups } = useLoad(loadAlertGroups, { every: 5000, watch: () => indicator.value?.sightings })

/** The decision whose dialog is open. */
const pendingDecision = ref<Decision>()
const showWeights = ref(false)
/** The verdict that a user of this site entered by hand. */
const ownVerdict = computed(() =>
  indicator.value?.voices.find((v) => v.source === 'hand' && v.site === tree.root?.site),
)
const firstSeen = computed(() => indicator.value?.sightings?.[0]?.first)
const daysSinceFirstSeen = computed(() => Math.floor((serverTime() - Date.parse(firstSeen.value ?? '')) / dayMs))
const searchLink = computed(() => ({
  path: '/search',
  query: { in: 'events', q: indicator.value?.search, from: firstSeen.value },
}))

async function save(draft: Decision) {
  await submitDecision({ ...draft, tags: trimmed(draft.tags) })
  emit('done')
}
/** Only this site's own malicious verdict can be shared, and not if it is marked TLP:RED. */
const mayShare = computed(() => {
  const verdict = ownVerdict.value
  return !!verdict?.confidence && !verdict.benign && verdict.tlp !== 'tlp:red'
})
const share = () => shareIndicator({ key: id }).then(() => toast(t('sharing.shared')))
/** Returns the action that restores a withdrawn decision. A decision without a confidence only added tags. */
function restoringActOf({ benign, confidence }: Pick<Decision, 'confidence'> & { benign?: boolean }) {
  if (benign) return 'dismiss'
  return confidence ? 'add' : 'tag'
}

async function withdraw() {
  // The four named fields describe the source. The rest is the user's decision, which an undo submits again.
  const { site, source, trust, weight, ...decision } = ownVerdict.value! // eslint-disable-line @typescript-eslint/no-unused-vars -- omitted from the decision
  await save({ act: 'withdraw', value: id })
  const undo = () => save({ ...decision, act: restoringActOf(decision), value })
  toast(t('intel.withdrawn'), undo)
  // The indicator ceases to exist when its only verdict is withdrawn.
  if (indicator.value?.voices.length === 1) emit('close')
  else await reload()
}
</script>

<template>
  <ContentSection>
    <p class="spread second">
      <span class="inline wrap">
        {{ indicator && formatIndicatorKind(indicator) }}
        <span v-for="tag in indicator?.tags" :key="tag" class="tag clip">{{ tag }}</span>
        <span v-if="indicator?.tlp" class="tag">{{ indicator.tlp.toUpperCase() }}</span>
      </span>
      <span class="inline tools">
        <span class="note">{{ place }}</span>
        <button class="tool" :aria-label="t('intel.previous')" @click="emit('step', -1)">
          <ChevronUp class="icon" />
        </button>
        <button class="tool" :aria-label="t('intel.next')" @click="emit('step', 1)">
          <ChevronDown class="icon" />
        </button>
        <CloseButton @click="emit('close')" />
      </span>
    </p>
    <h2 class="title">{{ value }}</h2>
    <template v-if="indicator">
      <p class="second verdict">
        <b v-if="firstSeen" class="bad">
          {{
            t(daysSinceFirstSeen > 0 ? 'intel.first_seen_days' : 'intel.first_seen_at', {
              n: daysSinceFirstSeen,
              at: formatMinute(firstSeen),
              sites: formatNames(indicator.sightings!.map((s) => nameOf(s.site!))),
            })
          }}
        </b>
        <template v-else>{{ t('intel.unseen') }}</template>
        {{ t(`intel.state_help.${indicator.state}`, { why: indicator.why }) }}
        <template v-if="indicator.alert_only">{{ t('sharing.alert_only') }}</template>
      </p>
      <p class="inline wrap">
        <RouterLink v-if="indicator.search" class="button main" :to="searchLink">{{ t('intel.traffic') }}</RouterLink>
        <template v-if="hasRight('triage')">
          <button
            v-if="indicator.state !== 'dismissed'"
            class="button"
            @click="pendingDecision = { act: 'dismiss', value: id }"
          >
            {{ t('intel.dismiss') }}…
          </button>
          <button class="button" @click="pendingDecision = { act: 'tag', value: id, tags: ownVerdict?.tags }">
            {{ t('intel.tag') }}…
          </button>
          <button v-if="mayShare" class="button" @click="run(share)">
            {{ t('sharing.share') }}
          </button>
          <button v-if="ownVerdict" class="button" @click="run(withdraw)">{{ t('intel.withdraw') }}</button>
        </template>
      </p>
    </template>
    <ErrorMessage :text="error || loadError" />
  </ContentSection>
  <div v-if="indicator" class="rest">
    <ContentSection>
      <div class="inline">
        <h2 class="region">{{ t('intel.field.confidence') }}</h2>
        <b class="title">{{ indicator.confidence ?? 0 }}</b>
        <span class="note grow">
          {{ t(`intel.grade.${indicator.grade}`) }}{{ t('intel.comma')
          }}{{ t(indicator.disputed ? 'intel.view.disputed' : 'intel.weighted') }}
        </span>
        <button class="link" :aria-expanded="showWeights" @click="showWeights = !showWeights">
          {{ t('intel.calculation') }}
        </button>
      </div>
      <p v-if="showWeights" class="second">{{ t('intel.calculation_help') }}</p>
      <div v-for="v in indicator.voices" :key="v.site + v.source" class="voice">
        <div>
          {{ sourceName(v.site, v.source) }}
          <span v-if="v.benign" class="tag">{{ t('intel.harmless') }}</span>
          <p class="note">
            {{
              showWeights
                ? t('intel.weight', { said: v.confidence ?? 0, trust: v.trust, weight: v.weight })
                : v.description || v.name
            }}
          </p>
        </div>
        <span class="number">{{ v.weight }}</span>
        <Meter :fraction="v.weight / 100" />
        <span class="note number">{{ formatMinute(v.seen!) }}</span>
      </div>
    </ContentSection>
    <SightingTimeline :indicator="indicator" />
    <BlockStatus v-if="/^(ip|cidr)/.test(indicator.kind ?? '')" :value :seen="indicator.sightings" />
    <ContentSection
      v-if="groups?.length"
      :title="t('intel.alerts')"
      :note="t('assets.groups_24h', { n: groups.length })"
    >
      <template #end>
        <RouterLink :to="{ path: '/alerts', query: { q: value.slice(0, 200) } }">{{ t('intel.view.all') }}</RouterLink>
      </template>
      <RouterLink v-for="g in groups.slice(0, 4)" :key="g.id" class="plain inline raised" :to="`/alerts/${g.id}`">
        <span class="second">{{ formatTime(g.last) }}</span>
        <SeverityIcon :severity="g.level" />
        <span class="clip grow">{{ creditedTitle(g) }}</span>
        <span v-if="g.state === 'false'" class="tag">{{ t('alerts.state.false') }}</span>
        <span class="second">{{ nameOf(g.origin) }} ×{{ formatCount(g.count) }}</span>
      </RouterLink>
    </ContentSection>
    <ContentSection :title="t('intel.background')">
      <ul class="facts">
        <li>
          <span class="second">{{ t('intel.field.type') }}</span>
          {{ t(`intel.type.${indicator.type}`) }}
        </li>
        <li v-for="name in ['stage', 'family', 'actor', 'platform'] as const" :key="name">
          <span class="second">{{ t(`intel.field.${name}`) }}</span>
          {{ indicator[name] || '—' }}
        </li>
        <li>
          <span class="second">{{ t('intel.expires') }}</span>
          {{ formatExpiry(indicator) }}
        </li>
        <li v-if="indicator.kin" class="wide">
          <span class="second">{{ t('intel.related') }}</span>
          <span class="inline wrap">
            <RouterLink v-for="other in indicator.kin" :key="other" :to="indicatorLink(other)">
              {{ indicatorValue(other) }}
            </RouterLink>
          </span>
        </li>
      </ul>
    </ContentSection>
    <CloudVerdicts :value="id" />
  </div>
  <EditDialog
    v-if="pendingDecision"
    :title="t(`intel.${pendingDecision.act}`)"
    :confirm-label="t(`intel.${pendingDecision.act}`)"
    :help="t(`intel.${pendingDecision.act}_help`)"
    label-group="intel.field"
    :value="pendingDecision"
    :fields="[
      pendingDecision.act === 'tag'
        ? { name: 'tags', type: 'list', wide: true }
        : { name: 'description', type: 'long', required: true },
    ]"
    :save
    @done="reload"
    @close="pendingDecision = undefined"
  />
</template>

<style scoped src="./facts.css"></style>
<style scoped>
.rest {
  padding-top: 4px;
  border-top: 1px solid var(--line);
}
.rest > section.topic {
  gap: 5px;
  padding-block: 8px;
  border-top: 0;
}
.wrap {
  flex-wrap: wrap;
  min-width: 0;
  gap: 6px 8px;
}
.tools {
  flex: none;
  gap: 2px;
}
.grow {
  flex: 1;
}
.voice {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 28px 100px 76px;
  align-items: center;
  gap: 10px;
}
.raised {
  gap: 10px;
}
.facts {
  grid-template-columns: 1fr 1fr;
}
.wide {
  grid-column: 1 / -1;
}
</style>
