<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Parts from './Parts.vue'
import { toneOf, usePosture } from './risk'
import Sentence from './Sentence.vue'
import Threats from './Threats.vue'
import { useParam } from '../../address'
import { joined } from '../../cases'
import Bars from '../../parts/Bars.vue'
import DataTable from '../../parts/DataTable.vue'
import Empty from '../../parts/Empty.vue'
import Lead from '../../parts/Lead.vue'
import Meter from '../../parts/Meter.vue'
import Split from '../../parts/Split.vue'
import Tabs from '../../parts/Tabs.vue'
import Topic from '../../parts/Topic.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { may } from '../../session'
import { nameOf } from '../../tree'
import { count } from '../../words/say'
import { dated, minute } from '../../words/time'

/** The score in five parts, every input of it, and the sites side by side. */
const { t } = useI18n()
const { data, error } = usePosture()
const part = useParam('part')
const says = computed(() => {
  const [worst] = [...data.value!.parts].sort((a, b) => (a.score ?? 100) - (b.score ?? 100))
  return t((worst?.score ?? 100) < 100 ? 'posture.sentence' : 'posture.flawless', { n: data.value!.score, part: t(`posture.part.${worst?.name}`) })
})
const bars = computed(() => data.value!.trend.map((p) => ({ label: data.value!.cycle.period ? minute(p.at) : dated(p.at).slice(5, 10), values: [p.score] })))
const toAssets = (only: string, n: number) => (n && may('alerts') ? `/risk/assets?only=${only}` : undefined)
const scoreOf = (name: string) => t('posture.part_score', { part: t(`posture.part.${name}`) })
const columns = computed(() => [
  t('rail.sites'),
  { label: t('posture.score'), span: 2 },
  ...(data.value?.parts ?? []).map((p) => ({ label: scoreOf(p.name), number: true })),
  { label: t('posture.assets'), number: true },
])
</script>

<template>
  <Split :side="t('posture.how')" :width="480">
    <Tabs />
    <ErrorMessage :text="error" />
    <Empty v-if="data && !data.assets" :title="t('posture.none')" :help="t('posture.none_help')" />
    <template v-else-if="data">
      <Sentence :says :partial="data.partial">
        {{ joined(t('posture.counted', { n: count(data.assets), paths: data.paths }), data.cycle.period && t('posture.key_period', data.cycle)) }}
      </Sentence>
      <Topic>
        <div class="score">
          <p>
            <b>{{ data.score }}</b>
            <span class="note">{{ joined('/ 100', !!data.yesterday?.assets && t('posture.yesterday', { n: data.yesterday.score })) }}</span>
          </p>
          <Parts :posture="data" />
        </div>
      </Topic>
      <Topic v-if="bars.length > 1">
        <Bars :title="t('posture.trend')" :series="[{ name: t('posture.score'), tone: 'low' }]" :bars :height="96" axis />
      </Topic>
      <Threats v-if="may('alerts')" />
      <Topic :title="t('posture.sites')" :note="t('posture.comparable')">
        <DataTable v-slot="{ row: s }" class="sites" :columns :rows="data.sites" row-key="site">
          <td>
            <Lead :to="{ query: { scope: `${s.site}!` } }">{{ nameOf(s.site) }}</Lead>
          </td>
          <td class="gauge"><Meter :part="s.score! / 100" :tone="toneOf(s.score)" /></td>
          <td class="figure">{{ s.score }}</td>
          <td v-for="p in s.parts" :key="p.name" class="number" :class="{ bad: toneOf(p.score) === 'critical' }">{{ p.score ?? '—' }}</td>
          <td class="number second">{{ count(s.assets) }}</td>
        </DataTable>
      </Topic>
    </template>
    <template v-if="data?.assets" #side>
      <Topic :title="t('posture.how')">
        <p class="note">{{ t('posture.rule') }}</p>
        <p class="note">{{ t('risk.counted') }}</p>
      </Topic>
      <Topic v-for="p in data.parts" :key="p.name" :title="scoreOf(p.name)" :class="{ chosen: p.name === part }">
        <template #end>
          <b class="region">{{ p.score ?? '—' }}</b>
        </template>
        <p v-for="i in p.inputs" :key="i.name" class="input" :class="{ second: !i.count }" :data-input="i.name">
          {{ t(`posture.input.${i.name}`) }}
          <Lead class="number" :class="{ figure: i.count }" :to="toAssets(i.name, i.count)">{{ count(i.count) }} / {{ count(i.among) }}</Lead>
          <span class="note number">{{ t('posture.points', i) }}</span>
          <span class="number">{{ !i.among ? '—' : i.lost ? `−${i.lost}` : 0 }}</span>
        </p>
      </Topic>
    </template>
  </Split>
</template>

<style scoped>
.score {
  --row: 36px;
  display: grid;
  grid-template-columns: 220px 1fr;
  align-items: center;
  font-size: 14px;
}
.score > p > b {
  margin-right: 8px;
  font-size: 72px;
  line-height: 80px;
}
.gauge {
  width: 20%;
}
.input {
  display: grid;
  grid-template-columns: 1fr auto 64px 44px;
  align-items: baseline;
  gap: 8px;
}
.chosen {
  background: var(--soft);
  box-shadow: inset 2px 0 var(--accent);
}
</style>
