<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../api/client'
import { useAction, useLoad } from '../load'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import PageSummary from '../parts/PageSummary.vue'
import { hasRight } from '../session'
import { toast } from '../toast'
import { formatCount, formatTime } from '../words/format'
import { translateValue } from '../words/node'

type Level = Schemas['DeviceLevelChange']['min_level']

/**
 * Lists the security devices that report alerts, and lets the user choose from which level these are raised.
 *
 * In the state 'offered', reported alerts are only counted, until an operator turns them on or off. For a device,
 * `held` counts the alerts that the rate limit held back, and `own_level` means that its level overrides the default.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/device-alerts', o)))
const action = useAction()
const levels = ['critical', 'high', 'medium', 'low', 'off'] as const
/** The name under which the node counts the devices that are too many to list. */
const others = '*'
/** Changing a level needs the right to issue policies. */
const isLocked = computed(() => !hasRight('issue') || action.busy.value)

/** Sets the level of one device or, without a device, the default. */
const setLevel = (level: Level, device?: string) =>
  action.run(async () => {
    await unwrap(client.POST('/api/v1/device-alerts', { body: { min_level: level, device } }))
    toast(t('device_alerts.saved'))
    await reload()
  })
const chosenLevel = (e: Event) => (e.target as HTMLSelectElement).value as Level
const columns = computed(() => [
  t('device_alerts.column.name'),
  { label: t('device_alerts.column.kind'), width: '110px' },
  { label: t('device_alerts.column.reported'), width: '100px', number: true },
  { label: t('device_alerts.column.raised'), width: '110px', number: true },
  { label: t('device_alerts.column.held'), width: '100px', number: true },
  { label: t('device_alerts.column.last'), width: '150px' },
  { label: t('device_alerts.column.level'), width: '190px' },
])
</script>

<template>
  <div class="devices">
    <h1 class="page-title heading">{{ t('device_alerts.title') }}</h1>
    <template v-if="data">
      <PageSummary :text="t(`device_alerts.state.${data.state}`)">
        {{ t('device_alerts.limit', { burst: data.burst, perMinute: data.per_minute }) }}
      </PageSummary>
      <div class="bar">
        <template v-if="data.state === 'offered'">
          <button class="button main" :disabled="isLocked" @click="setLevel('high')">
            {{ t('device_alerts.enable') }}
          </button>
          <button class="button" :disabled="isLocked" @click="setLevel('off')">{{ t('device_alerts.decline') }}</button>
        </template>
        <label v-else class="inline">
          {{ t('device_alerts.default_level') }}
          <select :value="data.min_level" :disabled="isLocked" @change="setLevel(chosenLevel($event))">
            <option v-for="level in levels" :key="level" :value="level">{{ t(`device_alerts.level.${level}`) }}</option>
          </select>
        </label>
        <span class="push" />
        <RouterLink v-if="hasRight('alerts')" class="button" to="/alerts?detector=device">
          {{ t('device_alerts.show_alerts') }}
        </RouterLink>
      </div>
    </template>
    <ErrorMessage :text="error || action.error.value" />
    <EmptyState
      v-if="data && !data.devices.length"
      :title="t('device_alerts.empty')"
      :help="t('device_alerts.empty_help')"
      manual="device-alerts"
    />
    <DataTable v-else v-slot="{ row: d }" class="list" :columns :rows="data?.devices" row-key="name">
      <td>{{ d.name === others ? t('device_alerts.others') : d.name }}</td>
      <td class="second">{{ d.kind && translateValue('device_alerts.kind', d.kind) }}</td>
      <td class="number">{{ formatCount(d.reported) }}</td>
      <td class="number">{{ formatCount(d.raised) }}</td>
      <td class="number" :class="{ warn: d.held }">{{ formatCount(d.held) }}</td>
      <td class="second">{{ d.last && formatTime(d.last) }}</td>
      <td>
        <select
          v-if="d.name !== others"
          :value="d.own_level ? d.min_level : 'default'"
          :disabled="isLocked"
          :aria-label="t('device_alerts.level_of', { device: d.name })"
          @change="setLevel(chosenLevel($event), d.name)"
        >
          <option v-for="level in ['default', ...levels]" :key="level" :value="level">
            {{ t(`device_alerts.level.${level}`) }}
          </option>
        </select>
      </td>
    </DataTable>
  </div>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.devices {
  overflow: auto;
}
.heading {
  padding: 12px 20px 0;
}
label {
  margin: 0;
  white-space: nowrap;
}
</style>
