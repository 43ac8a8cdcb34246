<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import { translateServerText } from '../../words/node'
import { formatCount } from '../../words/format'

/** The functions that continue while the link to the parent is down, each with the result of the node's own check. */
const { status } = defineProps<{ status: Schemas['Status'] }>()
const { t } = useI18n()
const { data: health } = useLoad((o) => unwrap(client.GET('/api/v1/health', o)), { every: 10_000 })
/**
 * Maps the health check of each function to the number in its help text: the rules in force, or the block list entries.
 * The texts for `ledger` and `disk` show no number.
 */
const countByCheck = computed(() => ({
  capture: status.detection.signatures - (status.detection.helper_signatures ?? 0),
  enforcement: status.detection.blocked,
  ledger: 0,
  disk: 0,
}))
const lines = computed(() =>
  Object.entries(countByCheck.value).map(([name, n]) => {
    const fault = health.value?.checks.find((c) => c.name === name && c.status !== 'ok')
    return {
      name,
      fault,
      help: fault ? translateServerText(fault.detail) : t(`offline_capabilities.help.${name}`, { n: formatCount(n) }),
    }
  }),
)
</script>

<template>
  <section v-if="health" class="meanwhile">
    <h2 class="region">{{ t('offline_capabilities.title') }}</h2>
    <dl>
      <div v-for="l in lines" :key="l.name">
        <dt class="second">{{ t(`offline_capabilities.${l.name}`) }}</dt>
        <dd>
          <b :class="{ warn: l.fault }">
            {{ t(l.fault ? 'offline_capabilities.needs_attention' : 'offline_capabilities.well') }}
          </b>
          <p class="note">{{ l.help }}</p>
        </dd>
      </div>
      <div>
        <dt class="second">{{ t('offline_capabilities.report') }}</dt>
        <dd>
          <b class="bad">{{ t('offline_capabilities.by_phone') }}</b>
          <p class="note">{{ t('offline_capabilities.help.report') }}</p>
        </dd>
      </div>
    </dl>
  </section>
</template>

<style scoped>
.meanwhile {
  padding: 11px 16px 8px;
  border-bottom: 1px solid var(--line);
}
h2 {
  margin-bottom: 10px;
}
dl div {
  display: grid;
  grid-template-columns: 5.4em minmax(0, 1fr);
  padding: 7px 0;
  border-top: 1px solid var(--line);
}
</style>
