<script setup lang="ts">
import { ShieldBan } from '@lucide/vue'
import { computed } from 'vue'
import { hasRoles, outcome, parties, standing, subject, title, wayUp, type Group } from './group'
import Fires from '../../parts/Fires.vue'
import Road from '../../parts/Road.vue'
import { placeOf } from '../../tree'
import { clock, count, latency } from '../../words/say'

/** One group: a line of the wide table, or two lines beside the panel. */
const { group: g } = defineProps<{ group: Group; narrow: boolean; columns: string[]; selected: boolean }>()
defineEmits<{ open: []; select: [upTo: boolean] }>()
const tiers = computed(() => wayUp(g.origin).length)
const took = computed(() => (g.climb_ns ? latency(new Date(0).toJSON(), new Date(g.climb_ns / 1e6).toJSON()) : ''))
const flow = computed(() => parties(g))
</script>

<template>
  <div class="group" :class="[g.state, { narrow, critical: g.level === 1 }]" role="row" :aria-selected="selected" @click="$emit('open')">
    <span v-if="!narrow" role="gridcell" class="pick" @click.stop="$emit('select', $event.shiftKey)">
      <input type="checkbox" tabindex="-1" :checked="selected" :aria-label="$t('alerts.keys.select')" />
    </span>
    <span role="gridcell">{{ clock(g.last) }}</span>
    <span role="gridcell"><Fires :severity="g.level" :word="!narrow" /></span>
    <div v-if="narrow" role="gridcell" class="lines">
      <p class="inline">
        <span class="what clip">{{ title(g) }}</span>
        <span v-if="g.outcome === 'likely_succeeded'" class="tag bad">{{ outcome(g) }}</span>
        <span v-if="g.count > 1" class="tag">×{{ count(g.count) }}</span>
      </p>
      <p class="note second number clip">{{ placeOf(g.origin) }}</p>
      <p class="note clip">{{ [subject(g), g.state !== 'open' && standing(g)].filter(Boolean).join(' · ') }}</p>
      <p class="note number clip">{{ hasRoles(g) ? g.attacker : g.source }}</p>
    </div>
    <template v-else>
      <span role="gridcell" class="named" :title="title(g)">
        <span class="what clip">{{ title(g) }}</span>
        <span v-if="g.detector === 'signature'" class="note">{{ $t('alerts.rule', { id: g.rule }) }}</span>
      </span>
      <span v-if="columns.includes('flow')" role="gridcell" class="second clip" :title="flow">{{ flow }}</span>
      <span v-if="columns.includes('outcome')" role="gridcell" class="note clip" :class="{ bad: g.outcome === 'likely_succeeded' }" :title="outcome(g)">
        {{ outcome(g) }}
      </span>
      <span v-if="columns.includes('asset')" role="gridcell" class="second clip" :title="g.asset || g.entity">{{ g.asset || g.entity }}</span>
      <span v-if="columns.includes('site')" role="gridcell" class="second clip" :title="placeOf(g.origin)">{{ placeOf(g.origin) }}</span>
      <span v-if="columns.includes('state')" role="gridcell" class="note inline">
        <ShieldBan v-if="g.blocked || g.isolated" class="icon" role="img" :aria-label="$t(g.blocked ? 'alerts.blocked' : 'alerts.isolated')" />
        <span class="clip" :title="standing(g)">{{ standing(g) }}</span>
      </span>
      <span v-if="columns.includes('count')" role="gridcell" class="number">{{ count(g.count) }}</span>
      <span v-if="columns.includes('road')" role="gridcell" class="note"><Road :tiers :reached="tiers" :took /></span>
    </template>
  </div>
</template>

<style scoped>
.group {
  height: 36px;
  cursor: pointer;
}
.group.narrow {
  height: 56px;
}
.narrow > span {
  align-self: start;
  margin-top: 8px;
  color: var(--ink2);
}
.narrow .fires {
  vertical-align: -2px;
}
.pick {
  display: flex;
  align-items: center;
  align-self: stretch;
  margin-inline: -16px -8px;
  padding-left: 16px;
}
.lines {
  display: grid;
  grid-template-columns: minmax(0, 1fr) fit-content(40%);
  gap: 0 12px;
  align-items: center;
}
/* Half a rule number misleads: one that does not fit wraps out of sight. */
.named {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 8px;
  height: 20px;
  overflow: hidden;
}
.group .bad {
  color: var(--critical-text);
}
.critical.open .what {
  font-weight: 600;
}
:is(.false, .done) .what {
  color: var(--ink3);
}
</style>
