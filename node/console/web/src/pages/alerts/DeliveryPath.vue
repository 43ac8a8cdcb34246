<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { sitesFromOrigin } from './group'
import type { Schemas } from '../../api/client'
import { formatNode, nameOf } from '../../tree'
import { formatTime, formatCount, formatLatency } from '../../words/format'

/**
 * Shows the steps by which an alert travelled from the site that raised it (its origin) up to this site. An alert
 * carries only the times of its origin and of this site, so the sites in between have no time. If the name of a
 * `parent` site is given, a last step shows the delivery to it.
 */
const { alert, parent } = defineProps<{ alert: Schemas['PlacedAlert']; parent?: string }>()
const { t } = useI18n()

/** Formats the time since the detection, such as "+ 19 ms", or returns '' if it is unknown. */
function formatDelay(at: string) {
  const delay = formatLatency(alert.detected, at)
  return delay && `+ ${delay}`
}

const detectionStep = () => ({
  at: formatTime(alert.detected, /* millis */ true),
  text: t('alerts.delivery.seen', { site: nameOf(alert.origin) }),
  note: [t('alerts.delivery.sensor', { name: formatNode(alert.sensor) }), alert.zone].filter(Boolean).join(' · '),
  state: '',
})

/** Returns the step at which a site stored the alert. `route` runs from the origin to this site. */
function storageStep(site: string, index: number, route: string[]) {
  const text = t('alerts.delivery.committed', { site: nameOf(site) })
  const isThisSite = index === route.length - 1
  const isOrigin = index === 0
  if (isThisSite) return { at: formatDelay(alert.received), text, note: t('alerts.delivery.here'), state: 'here' }
  if (isOrigin) {
    const note = t('alerts.delivery.number', { n: formatCount(alert.seq) })
    return { at: formatDelay(alert.committed), text, note, state: '' }
  }
  return { at: '', text, note: t('alerts.delivery.relayed'), state: '' }
}

const steps = computed(() => {
  const upToThisSite = [detectionStep(), ...sitesFromOrigin(alert.origin).map(storageStep)]
  if (!parent) return upToThisSite
  const state = alert.delivered ? 'delivered' : 'pending'
  const text = t(`alerts.delivery.${alert.written ? 'written' : state}`)
  return [...upToThisSite, { at: '', text, note: nameOf(parent), state }]
})
</script>

<template>
  <ol>
    <li v-for="s in steps" :key="s.text" :class="s.state">
      <span class="second number">{{ s.at }}</span>
      <i />
      <span class="what">{{ s.text }}</span>
      <span class="why clip">{{ s.note }}</span>
    </li>
  </ol>
</template>

<style scoped>
ol {
  display: grid;
  grid-template-columns: minmax(92px, auto) 8px minmax(86px, auto) 1fr;
  gap: 4px 10px;
  align-items: center;
  white-space: nowrap;
}
li {
  display: grid;
  grid-template-columns: subgrid;
  grid-column: 1 / -1;
  align-items: center;
}
i {
  position: relative;
  height: 8px;
  border-radius: 50%;
  background: var(--ink2);
}
li + li i::before {
  content: '';
  position: absolute;
  left: 3.5px;
  bottom: 8px;
  height: 16px;
  border-left: 1px solid var(--ink2);
}
.why {
  color: var(--ink3);
}
.here i {
  background: var(--accent);
  box-shadow: 0 0 0 3px var(--soft);
}
.here .what {
  font-weight: 600;
}
.pending i {
  background: none;
  box-shadow: inset 0 0 0 1.5px var(--ink2);
}
.pending i::before {
  border-left-style: dotted;
}
@media (max-width: 700px) {
  ol {
    grid-template-columns: auto 8px minmax(0, 1fr);
    white-space: normal;
  }
  .why {
    display: none;
  }
}
</style>
