<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { placeLabels, estimateTextWidth } from './labels'
import type { Land } from '../../../maps'
import type { Place } from '../../alert-stats'
import OptionalLink from '../../parts/OptionalLink.vue'
import SiteIcon from '../../parts/SiteIcon.vue'
import PlaceMarker from '../../parts/PlaceMarker.vue'
import LinkLine, { type Pulse } from '../../parts/LinkLine.vue'
import type { TreeSite } from '../../tree'
import { formatCount } from '../../words/format'

type Point = { x: number; y: number }

/**
 * The map of a site, with its children at their locations.
 *
 * `land` is the geography. `land.places` are its areas, and `land.review` is the map's official review number (审图号).
 *
 * The prop `places` holds the child sites. A child's `key` is the code of its area, `load` is its number of alerts in
 * the last hour, and `critical` counts its unclaimed critical alert groups. An area without a site stays empty.
 * `pulses` animate the records that have just travelled along a child's line.
 */
const { land, places: childSites } = defineProps<{
  land: Land
  site: TreeSite
  places: Place[]
  pulses: Pulse[]
  legend?: boolean
}>()
const { t, locale } = useI18n()

const stage = ref<HTMLElement>()
const scale = ref(0.7) // pixels per map unit
const resizeObserver = new ResizeObserver(([e]) => (scale.value = e!.contentRect.width / land.width))
onMounted(() => resizeObserver.observe(stage.value!))
onBeforeUnmount(() => resizeObserver.disconnect())

const areas = computed(() =>
  land.places.map((area) => ({ ...area, child: childSites.find((p) => p.key === area.code) })),
)
const unmapped = computed(() => childSites.filter((p) => !land.places.some((area) => area.code === p.key)))
const maxLoad = computed(() => Math.max(1, ...childSites.map((p) => p.load)))
/** An offline area is hatched. Shade 1 is for an area without a site, and shades 2 to 5 show the load. */
function fill(p?: Place) {
  if (p?.state === 'offline') return 'url(#unknown)'
  const shade = p ? 2 + Math.round((3 * p.load) / maxLoad.value) : 1
  return `var(--land${shade})`
}

// The hub is the site itself. It is drawn slightly above the map's first area, where there is space for its name.
const hub = computed(() => ({ x: land.places[0]!.x - 56, y: land.places[0]!.y - 48 }))
const toPixels = (p: Point) => ({ x: p.x * scale.value, y: p.y * scale.value })
const positionStyle = (p: Point) => ({ left: `${p.x}px`, top: `${p.y}px` })
/** Returns an SVG curve to the hub. It arches higher the farther the point is from the hub horizontally. */
function curveToHub(from: Point) {
  const to = hub.value
  const controlX = (from.x + to.x) / 2
  const controlY = (from.y + to.y) / 2 - Math.abs(from.x - to.x) / 7
  return `M${from.x} ${from.y}Q${controlX} ${controlY} ${to.x} ${to.y}`
}

/**
 * The marker of each child site, in pixels. `w` and `h` are the size of its label, `r` is its radius, `d` is its curve
 * to the hub, and `labelOffset` is the label's position relative to the marker.
 */
const marks = computed(() => {
  const list = areas.value.flatMap(({ child, ...area }) => {
    if (!child) return []
    const areaName = locale.value === 'zh' ? area.name : area.en
    const text = `${areaName} ${child.state === 'offline' ? '' : formatCount(child.load)}`
    const plainRadius = child.state === 'offline' ? 11 : 7
    const size = {
      w: Math.max(estimateTextWidth(text), estimateTextWidth(child.linkProblem)),
      h: child.linkProblem ? 32 : 16,
      r: child.critical ? 15 : plainRadius,
    }
    return [{ ...child, ...toPixels(area), ...size, text, d: curveToHub(area) }]
  })
  const { x, y } = toPixels(hub.value)
  const hubBox = { x: x - 22, y: y - 34, w: 44, h: 48 }
  const labelBoxes = placeLabels(list, hubBox)
  return list.map((mark, i) => ({
    ...mark,
    labelOffset: { x: labelBoxes[i]!.x - mark.x, y: labelBoxes[i]!.y - mark.y },
  }))
})
</script>

<template>
  <div class="land">
    <div ref="stage" class="stage" :style="{ '--ratio': land.width / land.height }">
      <svg class="ground" :viewBox="`0 0 ${land.width} ${land.height}`" aria-hidden="true">
        <pattern id="unknown" width="12" height="12" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="12" height="12" fill="var(--land1)" />
          <rect width="1.6" height="12" fill="var(--low)" />
        </pattern>
        <path v-for="a in areas" :key="a.code" :d="a.outline" class="area" :fill="fill(a.child)" />
        <LinkLine
          v-for="m in marks"
          :key="m.key"
          :d="m.d"
          :state="m.state"
          :width="0.7"
          :pulses="pulses.filter((p) => p.place === m.key)"
        />
      </svg>
      <RouterLink class="plain hub" :to="`/sites/${site.site}`" :style="positionStyle(toPixels(hub))">
        <b>{{ site.name }}</b>
        <SiteIcon :nodes="site.nodes.length" :size="28" />
      </RouterLink>
      <OptionalLink
        v-for="m in marks"
        :key="m.key"
        class="plain place"
        :class="{ reached: pulses.some((p) => p.place === m.key) }"
        :to="m.to"
        :style="positionStyle(m)"
      >
        <PlaceMarker class="sign" :state="m.state" :critical="m.critical" :size="9" />
        <span
          class="name"
          :class="{ bad: m.state === 'offline', grave: m.critical }"
          :style="positionStyle(m.labelOffset)"
        >
          {{ m.text }}
          <br />
          {{ m.linkProblem }}
        </span>
      </OptionalLink>
    </div>
    <ul v-if="legend" class="note second">
      <li>
        <i class="ramp" />
        {{ t('map.scale', { n: formatCount(maxLoad) }) }}
      </li>
      <li v-if="marks.length < areas.length">
        <i class="absent" />
        {{ t('map.not_connected', { n: areas.length - marks.length }) }}
      </li>
      <li>
        <i class="hatched" />
        {{ t('map.offline') }}
      </li>
      <li>
        <i class="backlog" />
        {{ t('map.catching_up') }}
      </li>
      <li>
        <i class="ring" />
        {{ t('places.critical') }}
      </li>
      <li v-for="p in unmapped" :key="p.key">
        <PlaceMarker :state="p.state" :critical="p.critical" :size="9" />
        <OptionalLink class="plain" :to="p.to">{{ p.name }} {{ p.linkProblem || formatCount(p.load) }}</OptionalLink>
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
  width: min(100cqw - 90px, 98cqh * var(--ratio));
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
.hub {
  position: absolute;
  display: grid;
  justify-items: center;
  gap: 2px;
  translate: -50% calc(14px - 100%);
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
.ramp {
  background: linear-gradient(90deg, var(--land2) 25%, var(--land3) 0 50%, var(--land4) 0 75%, var(--land5) 0);
}
.absent {
  background: var(--land1);
}
.hatched {
  background: repeating-linear-gradient(135deg, var(--low) 0 1.5px, var(--land1) 1.5px 5px);
}
.backlog {
  height: 2px;
  background: var(--medium);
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
  left: 30%;
}
@media (prefers-reduced-motion: reduce) {
  .reached .name {
    text-decoration: underline 2px var(--high);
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
  .review {
    left: 0;
  }
  ul {
    top: 0;
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
  }
}
</style>
