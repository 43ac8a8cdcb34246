<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { toSvgPath, scalePoints } from './trend'
import { useParam } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatCount } from '../../words/format'
import { formatDuration } from '../../words/time'

/**
 * Line graphs of incidents, time to detect and time to respond over twelve months. If the URL parameter `table` is set,
 * the same data is shown as a table.
 */
const { period, scope } = defineProps<{ period: string; scope?: string }>()
const { t } = useI18n()
const table = useParam('table')
const query = () => ({ period, scope: scope || undefined })
const { data: months, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/statistics/trend', { ...o, params: { query: query() } })),
  { watch: query },
)
/** Returns a month's mean duration. `cases` counts the cases that it covers, so a month without any has no mean. */
const meanMs = (m: Schemas['StatsMean']) => (m.cases ? m.minutes * 60_000 : undefined)
const lines = computed(() =>
  (['detect', 'respond', 'incidents'] as const).map((name) => {
    const values = (months.value ?? []).map((m) => (name === 'incidents' ? m.incidents : meanMs(m[name])))
    const formatValue = name === 'incidents' ? formatCount : formatDuration
    const format = (v?: number) => (v === undefined ? '–' : formatValue(v))
    const known = values.filter((v) => v !== undefined)
    return {
      title: t(`periodic.trend.${name}`),
      points: scalePoints(values),
      texts: values.map(format),
      top: format(known.length ? Math.max(...known) : undefined),
    }
  }),
)
const columns = computed(() => [
  t('periodic.kind.month'),
  ...lines.value.map((l) => ({ label: l.title, number: true })),
])
</script>

<template>
  <section :aria-label="t('periodic.trend.title')">
    <h2 class="region">{{ t('periodic.trend.title') }}</h2>
    <ErrorMessage :text="error" />
    <DataTable v-if="months && table" v-slot="{ row: m, index: i }" :columns :rows="months" row-key="month">
      <td>{{ m.month }}</td>
      <td v-for="l in lines" :key="l.title" class="number">{{ l.texts[i] }}</td>
    </DataTable>
    <div v-else-if="months" class="lines">
      <figure v-for="l in lines" :key="l.title">
        <figcaption class="spread">
          <b>{{ l.title }}</b>
          <span class="note">{{ t('periodic.trend.top', { value: l.top }) }}</span>
        </figcaption>
        <div class="plot" role="img" :aria-label="l.title">
          <svg viewBox="0 0 100 100" preserveAspectRatio="none"><path :d="toSvgPath(l.points)" /></svg>
          <template v-for="(p, i) in l.points" :key="i">
            <i v-if="p" :style="{ left: `${p.x}%`, top: `${p.y}%` }" :title="`${months[i]?.month} ${l.texts[i]}`" />
          </template>
        </div>
        <p class="spread note">
          <span>{{ months[0]?.month }}</span>
          <span>{{ months.at(-1)?.month }}</span>
        </p>
      </figure>
    </div>
  </section>
</template>

<style scoped>
.lines {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(220px, 1fr));
  gap: 32px;
}
.plot {
  position: relative;
  height: 80px;
  margin: 10px 0 4px;
  border-bottom: 1px solid var(--line2);
}
svg {
  width: 100%;
  height: 100%;
  overflow: visible;
}
path {
  fill: none;
  stroke: var(--accent);
  stroke-width: 2;
  vector-effect: non-scaling-stroke;
}
i {
  position: absolute;
  width: 7px;
  height: 7px;
  border-radius: 50%;
  background: var(--accent);
  translate: -50% -50%;
}
</style>
