<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { feedName } from './feed'
import InputPreview from './InputPreview.vue'
import { explainOpenFailure } from './settings'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import BarChart from '../../parts/BarChart.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { translateServerText } from '../../words/node'
import { formatAge, formatTime, formatCount } from '../../words/format'

/**
 * Shows one feed, which is a packet capture probe or a sender of logs. The chart has a bar for every `seconds` seconds.
 *
 * Each packet or log line counts as `read`, `unread` (kept, but in an unknown format) or `lost`. For a probe, the panel
 * also lists the seven load levels. At each higher level, the node inspects less of the traffic.
 *
 * The feed `capture:replays` stands for all replays of capture files, and has no preview.
 */
const { feed, seconds } = defineProps<{ feed: Schemas['Feed']; seconds: number }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { data: status } = useLoad((o) => unwrap(client.GET('/api/v1/status', { ...o })), { every: 5000 })
const tones = { read: 'low', unread: 'medium', lost: 'critical' } as const
const isProbe = computed(() => feed.kind === 'capture')
const kind = computed(() => (isProbe.value ? 'sources' : 'inputs'))
const counters = computed(() => (isProbe.value ? (['read', 'lost'] as const) : (['read', 'unread', 'lost'] as const)))
/** The log input that receives this sender's lines. Its `cut` counts the lines that were truncated for their length. */
const input = computed(() => status.value?.inputs.find((i) => i.name === feed.input))

/** There are always sixty bars. Those from before the node knew this feed are empty. */
const bars = computed(() => {
  const samples = feed.samples ?? []
  const end = Date.parse(samples.at(-1)?.at ?? feed.total.at)
  return Array.from({ length: 60 }, (_, i) => ({
    label: formatTime(end - (59 - i) * seconds * 1000),
    values: counters.value.map((k) => samples.at(i - 60)?.[k] ?? 0),
  }))
})
</script>

<template>
  <ContentSection>
    <p class="spread second">
      <span class="clip">{{ [feed.input, feedName(feed), feed.zone].filter(Boolean).join(' · ') }}</span>
      <button class="button small quiet" :aria-label="t('word.close')" @click="emit('close')">
        <X class="icon" />
      </button>
    </p>
    <h2 class="title">{{ feed.asset || feedName(feed) }}</h2>
    <p class="second">{{ t(`sensors.state_help.${feed.state}`, { span: feed.last && formatAge(feed.last) }) }}</p>
    <ErrorMessage :text="explainOpenFailure(feed.error) ?? translateServerText(feed.error)" />
  </ContentSection>
  <ContentSection>
    <BarChart
      axis
      :height="88"
      :title="t(isProbe ? 'sensors.packets' : 'sensors.lines_chart', { seconds })"
      :series="counters.map((k) => ({ name: t(`sensors.${k}`), tone: tones[k] }))"
      :bars="bars"
    />
    <div class="spread equation">
      <p>
        <b>{{ formatCount(feed.total.read + feed.total.unread + feed.total.lost) }}</b>
        <span class="note">{{ t('sensors.received') }}</span>
      </p>
      <template v-for="(k, i) in counters" :key="k">
        <span class="second">{{ i ? '+' : '=' }}</span>
        <p>
          <b :class="{ warn: i && feed.total[k] }">{{ formatCount(feed.total[k]) }}</b>
          <span class="note">{{ t(`sensors.${k}`) }}</span>
        </p>
      </template>
    </div>
  </ContentSection>
  <ContentSection v-if="hasRight('alerts') && feed.id !== 'capture:replays'" :title="t(`collection.${kind}.newest`)">
    <InputPreview :kind :name="feed.input ?? feed.name" />
  </ContentSection>
  <ContentSection
    v-if="isProbe && status"
    :title="t('sensors.load_level')"
    :note="status.load.cpu_limit ? t('sensors.cpu_limit', { n: status.load.cpu_limit }) : t('sensors.no_cpu_limit')"
  >
    <ol>
      <li v-for="(_, level) in 7" :key="level" :class="{ shedding: level }" :aria-current="level === status.load.level">
        <span>{{ level }}</span>
        <span>{{ t(`sensors.level.${level}`) }}</span>
        <span v-if="level === status.load.level">{{ t('system.cpu') }} {{ status.load.cpu.toFixed(0) }}%</span>
      </li>
    </ol>
  </ContentSection>
  <ContentSection v-if="input" :title="t('sensors.input')" :note="input.name">
    <dl>
      <template v-for="address in input.listens" :key="address">
        <dt>{{ t('sensors.listening_on') }}</dt>
        <dd class="mono">{{ address }}</dd>
      </template>
      <dt>{{ t('sensors.senders') }}</dt>
      <dd>{{ formatCount(input.senders_count) }}</dd>
      <dt>{{ t('sensors.cut') }}</dt>
      <dd>{{ formatCount(input.cut) }}</dd>
    </dl>
  </ContentSection>
  <ContentSection v-if="feed.malformed?.length" :title="t('sensors.malformed')">
    <dl v-for="m in feed.malformed" :key="m.kind">
      <dt>{{ m.kind }}</dt>
      <dd>{{ formatCount(m.count) }} · {{ formatTime(m.at) }}</dd>
    </dl>
  </ContentSection>
</template>

<style scoped>
.equation {
  align-items: baseline;
}
.equation b {
  display: block;
  font-size: 16px;
  line-height: 24px;
}
li {
  display: grid;
  grid-template-columns: 22px 1fr auto;
  padding: 3px 10px;
  border-radius: 3px;
  color: var(--ink2);
}
li[aria-current='true'] {
  background: var(--sunken);
  color: var(--ink);
  font-weight: 600;
}
.shedding[aria-current='true'] {
  background: var(--medium-soft);
}
</style>
