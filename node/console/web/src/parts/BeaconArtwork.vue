<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../api/client'
import { formatTime, formatCount } from '../words/format'

/**
 * Artwork of hills with beacon towers. Without `tree`, it is only decoration.
 *
 * With `tree`, each tower is a site. Fires mark the path of the newest alert, which was raised at the site `origin` at
 * the time `detected`. The footer shows the alerts received, their median delivery time (`climb_ms`), the number
 * dropped (`shed`), and how many nodes have `applied` the newest policy.
 */
const { tree } = defineProps<{ title: string; help: string; tree?: Schemas['Glimpse'] }>()
const { t } = useI18n()

interface Tower {
  x: number
  tier: number
  name: string
  note?: string
  lit: boolean
  offline?: boolean
  /** The tower of the parent site. */
  above?: Tower
}
const width = 772
/** The vertical position and the scale of the towers of each tier, from the farthest hill to the nearest. */
const tiers = [
  { y: 262, size: 0.55 },
  { y: 408, size: 0.72 },
  { y: 582, size: 0.96 },
]
const hills = [
  'M-900 380Q-200 440 0 358C130 298 260 304 405 305S640 300 772 342Q1000 410 1700 360',
  'M-900 460Q-200 520 0 488C150 462 240 460 380 470S620 450 772 480Q1000 520 1700 470',
  'M-900 640Q-200 690 0 672C110 668 200 646 330 650S560 680 772 648Q1000 620 1700 670',
]

function decorativeTowers(): Tower[] {
  const province = { x: 570, tier: 0, name: t('login.tier.province'), lit: true }
  const city = { x: 200, tier: 1, name: t('login.tier.city'), lit: true, above: province }
  return [province, city, { x: 520, tier: 2, name: t('login.tier.county'), lit: true, above: city }]
}

/**
 * Lays out a tower for each site. Only two children fit below a site, so those on the alert's path come first, then
 * those that are offline.
 */
function towersOf({ sites, origin, detected }: Schemas['Glimpse']): Tower[] {
  const alertPath = new Set<string>()
  const parentOf = (code: string) => sites.find((s) => s.site === code)?.parent
  for (let code = origin; code && !alertPath.has(code); code = parentOf(code)) alertPath.add(code)
  const priorityOf = (s: Schemas['GlimpseSite']) => (alertPath.has(s.site) ? 2 : 0) + (s.online ? 0 : 1)
  /** Centres a site's tower in a horizontal range, and divides that range among its children. */
  function layOutTowers(
    s: Schemas['GlimpseSite'],
    tier: number,
    left: number,
    availableWidth: number,
    above?: Tower,
  ): Tower[] {
    let note = ''
    if (!s.online) note = t('welcome.cut')
    else if (s.site === origin && detected) note = t('welcome.detected_at', { at: formatTime(detected) })
    const tower = {
      x: left + availableWidth / 2,
      tier,
      name: s.name || s.site,
      note,
      lit: alertPath.has(s.site),
      offline: !s.online,
      above,
    }
    const below = sites
      .filter((c) => tier < 2 && c.parent === s.site)
      .sort((a, b) => priorityOf(b) - priorityOf(a))
      .slice(0, 2)
      .sort((a, b) => a.site.localeCompare(b.site))
    // An only child gets a narrower range, so that it does not stand directly below its parent.
    const childWidth = below.length > 1 ? availableWidth / 2 : availableWidth * 0.75
    return [tower, ...below.flatMap((c, i) => layOutTowers(c, tier + 1, left + i * childWidth, childWidth, tower))]
  }
  // The first site is the one that serves this console, and the top of the tree that is drawn.
  return layOutTowers(sites[0]!, 0, 0, width - 40)
}
const towers = computed(() =>
  (tree ? towersOf(tree) : decorativeTowers()).map((tower) => ({ ...tower, ...tiers[tower.tier]! })),
)

/** Returns the SVG curve from a tower to the tower of its parent. */
function signalPath(from: Tower, to: Tower) {
  const startY = tiers[from.tier]!.y - (from.lit ? 48 : 12) // above the fire, if there is one
  const endY = tiers[to.tier]!.y + 34
  const endX = to.x + 28 * Math.sign(from.x - to.x) // on the side of the parent's tower that faces the child
  const controlX = from.x + (to.x - from.x) / 5
  return `M${from.x} ${startY}Q${controlX} ${endY} ${endX} ${endY}`
}
</script>

<template>
  <figure class="beacons">
    <svg
      :viewBox="`0 0 ${width} 868`"
      preserveAspectRatio="xMidYMax meet"
      role="img"
      :aria-label="towers.map((tower) => `${tower.name} ${tower.note ?? ''}`).join(', ')"
    >
      <g v-for="(hill, tier) in hills" :key="tier" :class="`tier${tier}`">
        <g
          v-for="tower in towers.filter((tower) => tower.tier === tier)"
          :key="tower.x"
          :class="{ lit: tower.lit, cut: tower.offline }"
        >
          <path v-if="tower.above" class="way" :d="signalPath(tower, tower.above)" />
          <g :transform="`translate(${tower.x} ${tower.y}) scale(${tower.size})`">
            <path class="tower" d="M-27 0h9v7h6V0h9v7h6V0h9v7h6V0h9v20h-2l9 110h-68l9-110h-2z" />
            <path class="window" d="M-16 52v-8a5 5 0 0 1 10 0v8zM6 52v-8a5 5 0 0 1 10 0v8z" />
            <template v-if="tower.lit">
              <path class="fire" d="M0-42c8 10 14 16 14 25a14 14 0 0 1-28 0c0-6 3-9 5-12 1 3 2 4 4 5-1-7 1-13 5-18z" />
              <path class="window" d="M0-22c3 4 6 7 6 11a6 6 0 0 1-12 0c0-4 3-7 6-11z" />
            </template>
          </g>
          <text :x="tower.x + 12 + 30 * tower.size" :y="tower.y + 10 * tower.tier - 6">
            <tspan class="name">{{ tower.name }}</tspan>
            <tspan :x="tower.x + 12 + 30 * tower.size" dy="18">{{ tower.note }}</tspan>
          </text>
        </g>
        <path class="hill" :d="`${hill}V870H-900z`" />
      </g>
      <path
        class="near"
        d="M-900 740Q-200 790 0 764C140 744 300 728 440 738S660 766 772 758Q1000 740 1700 760V870H-900z"
      />
    </svg>
    <dl v-if="tree">
      <div>
        <dt>{{ t('welcome.alerts_received') }}</dt>
        <dd>{{ formatCount(tree.alerts) }}</dd>
      </div>
      <div v-if="tree.origin">
        <dt>{{ t('welcome.median_latency') }}</dt>
        <dd>{{ t('welcome.ms', { n: formatCount(Math.round(tree.climb_ms)) }) }}</dd>
      </div>
      <div>
        <dt>{{ t('welcome.dropped') }}</dt>
        <dd>{{ formatCount(tree.shed) }}</dd>
      </div>
      <div v-if="tree.issued">
        <dt>{{ t('welcome.applied', { at: formatTime(tree.issued) }) }}</dt>
        <dd>{{ tree.applied }}</dd>
      </div>
    </dl>
    <figcaption>
      <b>{{ title }}</b>
      {{ help }}
    </figcaption>
  </figure>
</template>

<style scoped>
/* The artwork has its own colours, which no theme changes. */
.beacons {
  position: relative;
  height: 100%;
  overflow: hidden;
  background: #e8ecec;
  color: #12302f;
}
svg {
  position: absolute;
  inset: 0;
  width: 100%;
  height: 100%;
}
.tier0 {
  --hill: #d3dedc;
  --tower: #9fb6b4;
}
.tier1 {
  --hill: #adc0bf;
  --tower: #809b9a;
}
.tier2 {
  --hill: #748f8e;
  --tower: #4e6f6e;
}
.hill {
  fill: var(--hill);
}
.tower {
  fill: var(--tower);
}
.near,
.tier2 .lit .tower {
  fill: #2b4a49;
}
.window {
  fill: #d3dedc;
}
.lit .window {
  fill: #f0b477;
}
.fire {
  fill: #e0690f;
}
.way {
  fill: none;
  stroke: #5c7d7c;
  stroke-width: 1.6;
  stroke-dasharray: 0.1 7;
  stroke-linecap: round;
}
.lit .way {
  stroke: #de6a12;
  stroke-width: 2.4;
}
.cut .way {
  stroke: #c8281c;
  stroke-dasharray: 7;
}
text {
  fill: currentColor;
}
.cut text {
  fill: #86150e;
}
.name {
  font-size: 14px;
  font-weight: 600;
}
figcaption {
  position: absolute;
  left: 64px;
  top: 60px;
  display: grid;
  gap: 4px;
  font-size: 16px;
  line-height: 24px;
}
figcaption b {
  font-size: 28px;
  line-height: 38px;
}
dl {
  position: absolute;
  inset: auto 0 0;
  display: flex;
  gap: 40px;
  padding: 0 64px 32px;
  background: #2b4a49;
  color: #eef3f2;
}
dl div {
  display: flex;
  flex-direction: column-reverse;
  justify-content: flex-end;
}
dd {
  font-size: 22px;
  line-height: 28px;
  font-weight: 600;
}
@media (max-width: 1000px) {
  .beacons {
    display: none;
  }
}
</style>
