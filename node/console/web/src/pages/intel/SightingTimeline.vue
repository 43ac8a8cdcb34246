<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { IndicatorDetails } from './intel'
import HuntPanel from '../policies/hunt/HuntPanel.vue'
import { useScope } from '../../url-state'
import { sum } from '../../alert-stats'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'

/**
 * A timeline of the sites that have seen an indicator. Its points are evenly spaced, because a gap of a month may be
 * next to a gap of a minute.
 *
 * Each sighting is one site. `hits` counts the matches since the indicator became known, and `stored` counts the
 * matches in older stored events. `indicator.search` is the query for those events, and is absent if there is none.
 */
const { indicator } = defineProps<{ indicator: IndicatorDetails }>()
const { t } = useI18n()
const { codes, scope } = useScope()
const asTable = ref(false)
const sightings = computed(() => indicator.sightings ?? [])
const inPart = computed(() => indicator.hunted_in_part ?? [])
/** The sites in scope that have not searched their stored events. `hunted` lists those that have. */
const unsearched = computed(() =>
  codes.value.filter((code) => !indicator.hunted?.includes(code) && !inPart.value.includes(code)).map(nameOf),
)
/**
 * The first four sightings, the latest match if it is over a minute later, and the time at which a block list that
 * covers the indicator was issued. `blocks` holds the lines of such lists, and only the first is shown.
 */
const timeline = computed(() => {
  const points = sightings.value
    .slice(0, 4)
    .map((s, i) => ({ label: nameOf(s.site!), at: Date.parse(s.first), cssClass: i === 0 ? 'first' : '' }))
  const last = Math.max(...sightings.value.map((s) => Date.parse(s.last)))
  if (last - points.at(-1)!.at > 60_000) points.push({ label: t('intel.latest'), at: last, cssClass: '' })
  if (indicator.blocks)
    points.push({ label: t('intel.block.issued'), at: Date.parse(indicator.blocks[0]!.issued), cssClass: 'block' })
  return points.sort((a, b) => a.at - b.at)
})
const totals = computed(() => ({
  n: sightings.value.length,
  hits: formatCount(sum(sightings.value.map((s) => s.hits))),
  stored: formatCount(sum(sightings.value.map((s) => s.stored))),
}))
const columns = computed(() => [
  t('intel.site'),
  t('intel.first_seen'),
  t('intel.last_seen'),
  { label: t('intel.past_matches'), number: true },
  { label: t('intel.hits'), number: true },
])
</script>

<template>
  <ContentSection
    class="trail"
    :title="t('intel.sightings')"
    :note="sightings.length ? t('intel.sightings_note', totals) : ''"
  >
    <template v-if="sightings.length" #end>
      <button class="link" :aria-pressed="asTable" @click="asTable = !asTable">{{ t('intel.as_table') }}</button>
    </template>
    <DataTable v-if="asTable" v-slot="{ row: s }" :columns :rows="sightings" row-key="site">
      <td>{{ nameOf(s.site!) }}</td>
      <td>{{ formatMinute(s.first) }}</td>
      <td>{{ formatMinute(s.last) }}</td>
      <td class="number">{{ formatCount(s.stored) }}</td>
      <td class="number">{{ formatCount(s.hits) }}</td>
    </DataTable>
    <ol v-else-if="sightings.length">
      <li v-for="(s, i) in timeline" :key="i" :class="s.cssClass">
        {{ s.label }}
        <i aria-hidden="true" />
        <span class="note">{{ formatMinute(s.at) }}</span>
      </li>
    </ol>
    <p v-if="!indicator.search" class="note">{{ t('intel.not_searchable') }}</p>
    <p v-else-if="unsearched.length" class="note warn">
      {{ t('intel.unsearched', { sites: formatNames(unsearched) }) }}
    </p>
    <p v-else-if="!inPart.length" class="note">{{ t('intel.searched', { n: codes.length }) }}</p>
    <p v-if="inPart.length" class="note warn">
      {{ t('intel.searched_in_part', { sites: formatNames(inPart.map((code) => nameOf(code))) }) }}
    </p>
    <HuntPanel
      v-if="indicator.search"
      :title="t('retro_hunt.title')"
      :target="{ value: indicator.value, kind: indicator.kind }"
      :scope
    />
  </ContentSection>
</template>

<style scoped>
ol {
  display: flex;
  align-items: end;
  font-size: 12px;
  text-align: center;
}
li {
  flex: 1;
}
i {
  position: relative;
  display: block;
  height: 2px;
  margin: 9px 0;
  background: var(--line2);
}
i::after {
  content: '';
  position: absolute;
  inset: -4px calc(50% - 5px);
  border-radius: 50%;
  background: var(--low);
}
.first i::after {
  background: var(--critical);
}
.block {
  color: var(--accent);
}
.block i::after {
  inset: -6px calc(50% - 1px);
  border-radius: 0;
  background: var(--accent);
}
.block i::before {
  content: '';
  position: absolute;
  inset: 0 0 0 50%;
}
.block i::before,
.block ~ li i {
  background: var(--accent);
}
</style>
