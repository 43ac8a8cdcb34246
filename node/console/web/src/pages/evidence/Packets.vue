<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import PacketLayers from './PacketLayers.vue'
import type { Schemas } from '../../api/client'

/**
 * The table of the packets in an alert's capture. The client and the server are named once, above the table. A packet's
 * `alert` is true if it raised the alert, and its `payload` is a length.
 */
const { transcript } = defineProps<{ transcript: Schemas['Transcript'] }>()
const { t } = useI18n()
/** The packets whose layers are shown. */
const expanded = reactive(new WeakSet<Schemas['TranscriptPacket']>())
function toggleLayers(packet: Schemas['TranscriptPacket']) {
  if (expanded.has(packet)) expanded.delete(packet)
  else expanded.add(packet)
}
const secondsSinceStart = (at: string) => ((Date.parse(at) - Date.parse(transcript.packets[0]!.time)) / 1000).toFixed(3)
function directionOf({ source, destination }: Schemas['TranscriptPacket']) {
  if (source === transcript.client && destination === transcript.server) return t('evidence.from_client')
  if (source === transcript.server && destination === transcript.client) return t('evidence.from_server')
  return source && `${source} → ${destination}`
}
</script>

<template>
  <p class="second ends">
    {{ t('evidence.endpoints', { client: transcript.client, server: transcript.server }) }} · Community ID
    {{ transcript.community_id }}
  </p>
  <div class="packets" role="group" tabindex="0" :aria-label="t('evidence.view.packets')">
    <table>
      <thead>
        <tr>
          <th v-for="name in ['layers', 'number', 'time', 'way', 'flags', 'bytes', 'payload']" :key="name">
            {{ t(`evidence.packet.${name}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <template v-for="(p, i) in transcript.packets" :key="i">
          <tr :class="{ own: p.alert }">
            <td>
              <button class="link" :aria-expanded="expanded.has(p)" @click="toggleLayers(p)">
                {{ t(expanded.has(p) ? 'evidence.packet.collapse' : 'evidence.packet.expand') }}
              </button>
            </td>
            <td>
              {{ i + 1 }}
              <b v-if="p.alert">{{ t('evidence.alert_marker') }}</b>
            </td>
            <td>{{ secondsSinceStart(p.time) }}</td>
            <td>{{ directionOf(p) }}</td>
            <td>{{ p.protocol?.toUpperCase() }} {{ p.flags }}</td>
            <td>{{ p.bytes }}</td>
            <td>{{ p.payload || '' }}</td>
          </tr>
          <tr v-if="expanded.has(p)">
            <td colspan="7"><PacketLayers :packet="p" :labels="transcript.labels" /></td>
          </tr>
        </template>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.ends {
  overflow-wrap: anywhere;
}
.packets {
  max-height: 60vh;
  overflow: auto;
  font-size: 12px;
}
td {
  height: 24px;
}
td:first-child,
th:first-child {
  padding-left: 4px;
}
.own {
  background: var(--soft);
}
</style>
