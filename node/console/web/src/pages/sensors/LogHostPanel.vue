<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import SideSection from '../../parts/SideSection.vue'
import { formatNames, formatTime } from '../../words/format'
import { localizedWording } from '../../words/wording'

/**
 * Shows which kinds of log one host sends, how to enable the others, and which detections cannot work without them.
 *
 * A log is `not_seen` rather than `missing` if it is rare, so that there may have been nothing to log. Its `fix` is the
 * advice on enabling it, and `adds` counts the detections that it would make work. A detection is `blind` if none of
 * its logs arrives, and `unconfirmed` if it needs a rare log that has not been seen.
 */
const { name } = defineProps<{ name: string }>()
defineEmits<{ close: [] }>()
const { t } = useI18n()
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/coverage/hosts/{name}', { ...o, params: { path: { name } } })),
  { every: 15_000 },
)

/** The logs by state. In each state, those that would add the most detections come first. */
const groups = computed(() =>
  ['stopped', 'missing', 'arriving', 'not_seen']
    .map((state) => ({
      state,
      logs: (data.value?.logs ?? []).filter((log) => log.state === state).sort((a, b) => b.adds - a.adds),
    }))
    .filter((group) => group.logs.length),
)
const detectionLists = computed(() => (['blind', 'unconfirmed'] as const).filter((list) => data.value?.[list].length))

function formatNeeds(detection: Schemas['DetectionCoverage']) {
  const logs = (data.value?.logs ?? []).filter((log) => detection.logs.includes(log.id))
  return t('log_hosts.needs', { logs: formatNames(logs.map((log) => localizedWording(log.name))) })
}
</script>

<template>
  <SideSection :title="name">
    <template #note><CloseButton @click="$emit('close')" /></template>
    <ErrorMessage :text="error" />
  </SideSection>
  <SideSection
    v-for="{ state, logs } in groups"
    :key="state"
    :title="t(`log_hosts.state.${state}`)"
    :note="String(logs.length)"
  >
    <div v-for="log in logs" :key="log.id" class="entry">
      <p class="spread">
        {{ localizedWording(log.name) }}
        <span v-if="log.last" class="note">{{ formatTime(log.last) }}</span>
      </p>
      <p v-if="log.adds" class="note">{{ localizedWording(log.fix) }} {{ t('log_hosts.adds', { n: log.adds }) }}</p>
    </div>
  </SideSection>
  <SideSection
    v-for="list in detectionLists"
    :key="list"
    :title="t(`log_hosts.${list}`)"
    :note="String(data?.[list].length)"
  >
    <div v-for="detection in data?.[list]" :key="detection.id" class="entry">
      <p>{{ localizedWording(detection.title) }}</p>
      <p class="note">{{ formatNeeds(detection) }}</p>
    </div>
  </SideSection>
</template>

<style scoped>
.entry {
  padding: 4px 0;
}
</style>
