<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import SpreadArcs from './SpreadArcs.vue'
import { placeLabels, estimateTextWidth } from './labels'
import { linkAreas, type Point, type SiteStep } from './spread'
import type { Land } from '../../land'
import type { Place } from '../../alert-stats'
import { joinParts } from '../../cases'
import { isSiteOfArea, placeSitesOnMap } from '../../map-sites'
import OptionalLink from '../../parts/OptionalLink.vue'
import PlaceMarker from '../../parts/PlaceMarker.vue'
import { nameOf, type TreeSite } from '../../tree'

/**
 * The map of a site, with its children at their locations.
 *
 * `land` is the geography. `land.places` are its areas, and `land.review` is the map's review number (审图号).
 *
 * The prop `places` holds the child sites, each with its code as `key`. An area is coloured by the compromised hosts of
 * the sites in it, and stays empty without any site. Sites that belong to no area are listed beside the map. `pulses`
 * holds the codes of the children whose marker flashes. `spread` holds the sites of an intrusion to draw.
 */
const {
  land,
  places: childSites,
  pulses,
  spread = [],
} = defineProps<{
  land: Land
  site: TreeSite
  places: Place[]
  pulses: string[]
  spread?: SiteStep[]
  legend?: boolean
}>()
const { t, locale } = useI18n()

const stage = ref<HTMLElement>()
const scale = ref(0.7) // pixels per map unit
const resizeObserver = new ResizeObserver(([e]) => (scale.value = e!.contentRect.width / land.width))
onMounted(() => resizeObserver.observe(stage.value!))
onBeforeUnmount(() => resizeObserver.disconnect())

const placed = computed(() => placeSitesOnMap(land.places, childSites))
const areas = computed(() => placed.value.marked.map(({ area, sites, marker }) => ({ ...area, sites, marker })))
const maxHosts = computed(() => Math.max(1, ...areas.value.map((area) => area.marker?.compromised ?? 0)))
const spreadLinks = computed(() => {
  const centres = land.places.map(({ code, x, y }) => ({ code, x: x * scale.value, y: y * scale.value }))
  return linkAreas(spread, centres)
})

/** An offline area is hatched, and one without a site is the palest. */
function groundFill(p?: Place) {
  if (p?.state === 'offline') return 'url(#unknown)'
  return p ? 'var(--land3)' : 'var(--land1)'
}
/** The red over an area deepens with its compromised hosts, but stays light enough for the labels on it. */
const redOpacity = (hosts: number) => 0.15 + (0.3 * hosts) / maxHosts.value
const positionStyle = (p: Point) => ({ left: `${p.x}px`, top: `${p.y}px` })
/** Returns a tooltip with a line for each site. */
function describeSites(sites: Place[]) {
  const describeHosts = (p: Place) => !!p.compromised && t('compromised.answer.compromised', p.compromised)
  return sites.map((p) => joinParts(p.name, describeHosts(p))).join('\n')
}

/** Returns the name of an area. If the area has no site of its own, it adds the sites that lie in it. */
function labelArea(area: Land['places'][number], sites: Place[]) {
  const name = locale.value === 'zh' ? area.name : area.en
  if (sites.some((site) => isSiteOfArea(site, area))) return name
  return joinParts(name, sites.length > 1 ? t('map.sites', sites.length) : sites[0]?.name)
}

/**
 * The marker of each area with a site, in pixels. `w` and `h` are the size of its label, `r` is its radius, and
 * `labelOffset` is the label's position relative to the marker.
 */
const marks = computed(() => {
  const list = areas.value.flatMap(({ marker, sites, ...area }) => {
    if (!marker) return []
    const text = labelArea(area, sites)
    const problem = marker.state === 'offline' ? t('action_items.offline') : ''
    const size = {
      w: Math.max(estimateTextWidth(text), estimateTextWidth(problem)),
      h: problem ? 32 : 16,
      r: marker.compromised || problem ? 13 : 7,
    }
    const position = { x: area.x * scale.value, y: area.y * scale.value }
    const pulse = sites.some((site) => pulses.includes(site.key))
    return [{ ...marker, ...position, ...size, text, problem, pulse, title: describeSites(sites) }]
  })
  const labelBoxes = placeLabels(list)
  return list.map((mark, i) => ({
    ...mark,
    labelOffset: { x: labelBoxes[i]!.x - mark.x, y: labelBoxes[i]!.y - mark.y },
  }))
})
</script>

<template>
  <div class="land" role="group" :aria-label="t('map.label', { site: nameOf(site.site) })">
    <div ref="stage" class="stage" :style="{ '--ratio': land.width / land.height }">
      <svg class="ground" :viewBox="`0 0 ${land.width} ${land.height}`" aria-hidden="true">
        <pattern id="unknown" width="12" height="12" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="12" height="12" fill="var(--land1)" />
          <rect width="1.6" height="12" fill="var(--low)" />
        </pattern>
        <template v-for="a in areas" :key="a.code">
          <path :d="a.outline" class="area" :fill="groundFill(a.marker)" />
          <path
            v-if="a.marker?.compromised"
            :d="a.outline"
            class="area red"
            :fill-opacity="redOpacity(a.marker.compromised)"
          />
        </template>
      </svg>
      <SpreadArcs v-if="spreadLinks.length" :links="spreadLinks" :gap="12" :max-rise="40" />
      <OptionalLink
        v-for="m in marks"
        :key="m.key"
        class="plain place"
        :to="m.to"
        :title="m.title"
        :style="positionStyle(m)"
      >
        <PlaceMarker class="sign" :class="{ pulse: m.pulse }" :state="m.state" :critical="m.compromised" :size="9" />
        <span class="name" :class="{ bad: m.problem, grave: m.compromised }" :style="positionStyle(m.labelOffset)">
          {{ m.text }}
          <br />
          {{ m.problem }}
        </span>
      </OptionalLink>
    </div>
    <ul class="note second">
      <li v-if="legend">
        <i class="ring" />
        {{ t(places.some((p) => p.loading) ? 'situation.loading' : 'key_numbers.compromised') }}
      </li>
      <li v-if="legend && marks.length < areas.length">
        <i class="absent" />
        {{ t('map.not_connected', { n: areas.length - marks.length }) }}
      </li>
      <li v-for="p in placed.unmapped" :key="p.key" class="unmapped">
        <PlaceMarker :state="p.state" :critical="p.compromised" :size="9" />
        <OptionalLink class="plain" :to="p.to" :title="describeSites([p])">{{ p.name }}</OptionalLink>
      </li>
    </ul>
    <p class="review note">{{ land.review || t('map.no_approval_number') }}</p>
  </div>
</template>

<style scoped>
.land {
  position: relative;
  container-type: size;
  display: grid;
  place-items: center;
}
.stage {
  position: relative;
  width: min(100cqw - 48px, 98cqh * var(--ratio));
  aspect-ratio: var(--ratio);
  font-size: 12px;
  line-height: 16px;
  white-space: nowrap;
}
.ground {
  display: block;
  overflow: visible;
}
.area {
  stroke: var(--surface);
  stroke-width: 1.2;
}
.red {
  fill: var(--critical);
}
.place,
.name,
.sign {
  position: absolute;
}
.place {
  width: 1px;
  height: 1px;
}
.sign {
  translate: -50% -50%;
}
.place:is(:hover, :focus-visible) .name {
  z-index: 1;
  border-radius: 3px;
  background: var(--surface);
  outline: 1px solid var(--accent);
}
.name.bad {
  border-radius: 3px;
  background: var(--surface);
}
.grave {
  font-weight: 600;
}
ul {
  position: absolute;
  top: 8px;
  left: 0;
  display: grid;
  gap: 4px;
}
li {
  display: flex;
  align-items: center;
  gap: 8px;
}
i {
  width: 24px;
  height: 10px;
}
.absent {
  background: var(--land1);
}
.ring {
  width: 10px;
  margin: 0 7px;
  border-radius: 50%;
  background: var(--critical-fill);
}
.review {
  position: absolute;
  bottom: 0;
  right: 0;
}
.pulse {
  animation: pulse 600ms 3;
}
@keyframes pulse {
  50% {
    scale: 1.5;
  }
}
@media (max-width: 700px) {
  .land {
    align-items: end;
  }
  .stage {
    width: min(100cqw - 24px, 98cqh * var(--ratio));
    margin-bottom: 24px;
  }
  ul {
    top: 0;
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
  }
}
</style>
