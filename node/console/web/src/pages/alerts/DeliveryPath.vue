<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { sitesFromOrigin } from './group'
import type { Schemas } from '../../api/client'
import { nameOf } from '../../tree'
import { formatTime, formatCount, formatLatency } from '../../words/format'

/**
 * The delivery of an alert up the tree. A record carries only the times of its origin and of this site, so the commit time at a site in between is
 * unknown.
 */
const { alert: a, parent } = defineProps<{ alert: Schemas['PlacedAlert']; parent?: string }>()
const { t } = useI18n()

const steps = computed(() => {
  const formatDelay = (at: string) => formatLatency(a.detected, at).replace(/^./, '+ $&')
  const sensorNote = [t('alerts.road.sensor', { name: a.sensor }), a.zone].filter(Boolean).join(' · ')
  const list = [
    {
      at: formatTime(a.detected, true),
      what: t('alerts.road.seen', { site: nameOf(a.origin) }),
      note: sensorNote,
      state: '',
    },
  ]
  sitesFromOrigin(a.origin).forEach((site, i, all) => {
    const what = t('alerts.road.committed', { site: nameOf(site) })
    if (i === all.length - 1)
      list.push({ at: formatDelay(a.received), what, note: t('alerts.road.here'), state: 'here' })
    else if (i === 0)
      list.push({
        at: formatDelay(a.committed),
        what,
        note: t('alerts.road.number', { n: formatCount(a.seq) }),
        state: '',
      })
    else list.push({ at: '', what, note: t('alerts.road.relayed'), state: '' })
  })
  const state = a.delivered ? 'delivered' : 'pending'
  return parent ? [...list, { at: '', what: t(`alerts.road.${state}`), note: parent, state }] : list
})
</script>

<template>
  <ol>
    <li v-for="s in steps" :key="s.what" :class="s.state">
      <span class="second number">{{ s.at }}</span>
      <i />
      <span class="what">{{ s.what }}</span>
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
