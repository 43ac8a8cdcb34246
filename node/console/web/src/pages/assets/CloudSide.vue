<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { toAddress } from './assets'
import { localized } from '../office/office'
import type { Schemas } from '../../api/client'
import Fires from '../../parts/Fires.vue'
import Lead from '../../parts/Lead.vue'
import Ranks from '../../parts/Ranks.vue'
import Topic from '../../parts/Topic.vue'
import { may } from '../../session'
import { bytes, clock } from '../../words/say'

/** Beside the figures of clouds: the latest alerts, between whom they were, and which probes report. */
const { posture } = defineProps<{ posture: Schemas['CloudPosture'] }>()
const { t } = useI18n()
const ends = () => (['sources', 'targets'] as const).filter((end) => posture[end].length)
const ranks = (groups: Schemas['DirectoryGroup'][]) => groups.map((g) => ({ label: g.value, n: g.count, to: may('alerts') ? toAddress(g.value) : undefined }))
</script>

<template>
  <Topic :title="t('clouds.latest')">
    <Lead v-for="a in posture.latest.slice(0, 6)" :key="a.id" class="plain line" :to="may('alerts') ? `/alerts/${a.id}` : undefined">
      <Fires :severity="a.level" />
      <span>
        {{ localized({ zh: a.title_zh || a.msg, en: a.msg }) }}
        <br />
        <span class="note">{{ [a.source, a.target].filter(Boolean).join(' → ') }}</span>
      </span>
      <span class="note">{{ clock(a.at) }}</span>
    </Lead>
    <p v-if="!posture.latest.length" class="note">{{ t('clouds.quiet') }}</p>
  </Topic>
  <Topic v-for="end in ends()" :key="end" :title="t(`clouds.${end}`)"><Ranks class="addresses" :lines="ranks(posture[end])" /></Topic>
  <Topic v-if="may('alerts')" :title="t('clouds.probes')">
    <p v-for="p in posture.probes" :key="p.node" class="spread">
      {{ p.node }}
      <span class="note">{{ bytes(p.bytes) }} · {{ clock(p.last) }}</span>
    </p>
    <p v-if="!posture.probes.length" class="note warn">{{ t('clouds.blind') }}</p>
  </Topic>
</template>

<style scoped src="./address.css"></style>
<style scoped>
.addresses {
  --label: 9em;
}
</style>
