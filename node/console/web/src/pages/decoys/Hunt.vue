<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { levelOf } from './deed'
import { useParam } from '../../address'
import { client, take } from '../../api/client'
import { joined } from '../../cases'
import { useLoad } from '../../load'
import Bars from '../../parts/Bars.vue'
import Fires from '../../parts/Fires.vue'
import Topic from '../../parts/Topic.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { may } from '../../session'
import { beijing, count } from '../../words/say'

/** Seven days of the decoys: those under way, or those of a report. */
const emit = defineEmits<{ source: [address: string] }>()
const { t } = useI18n()
const id = useParam('report', 'current')
const { data: written } = useLoad((o) => take(client.GET('/api/v1/decoy-reports', o)))
const { data: report, error } = useLoad((o) => take(client.GET('/api/v1/decoy-reports/{id}', { ...o, params: { path: { id: id.value } } })), {
  every: 15_000,
  watch: () => id.value,
})
const day = (n: number) => beijing(Date.parse(report.value!.from) + n * 86_400_000).slice(5, 10)
const bars = computed(() => report.value?.days.map((n, i) => ({ label: day(i), values: [n] })) ?? [])
</script>

<template>
  <Topic class="hunt" :title="t('decoys.report')" :note="report?.id === 'current' ? t('decoys.due', { day: day(6) }) : ''">
    <template #end>
      <template v-if="report && may('cases')">
        <a v-for="format in ['pdf', 'docx']" :key="format" :href="`/api/v1/decoy-reports/${report.id}/print?format=${format}`" download>
          {{ format.toUpperCase() }}
        </a>
      </template>
    </template>
    <select v-if="written?.length" v-model="id" :aria-label="t('decoys.report')">
      <option value="current">{{ t('decoys.current') }}</option>
      <option v-for="r in written" :key="r.id" :value="r.id">{{ t('decoys.from', { day: r.id }) }}</option>
    </select>
    <ErrorMessage :text="error" />
    <template v-if="report">
      <p>
        {{ t('decoys.sum', { n: count(report.touches), addresses: count(report.addresses) }) }}
        <b v-if="report.inside" class="bad">{{ t('decoys.insiders', { n: report.inside }) }}</b>
      </p>
      <Bars :title="t('decoys.daily')" :series="[{ name: t('decoys.touches'), tone: 'low' }]" :bars :ticks="7" axis />
      <p v-for="s in report.sources?.slice(0, 8)" :key="s.address" class="spread">
        <span class="inline">
          <Fires :severity="levelOf[s.deed]" />
          <button class="link" @click="emit('source', s.address)">{{ s.address }}</button>
          <span class="note">{{ joined(s.inside && t('decoys.inside'), s.asset, t(`decoys.deed.${s.deed}`)) }}</span>
        </span>
        <span class="second">×{{ count(s.touches) }}</span>
      </p>
    </template>
  </Topic>
</template>
