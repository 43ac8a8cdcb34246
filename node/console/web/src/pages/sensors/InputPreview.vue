<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { CollectorKind } from './settings'
import { client, unwrap } from '../../api/client'
import { useLoad, type CallOptions } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatBytes, formatTime } from '../../words/format'

/**
 * Shows the newest packets of a capture source, or the newest lines of a log input, so that the user can check that the
 * right traffic arrives.
 */
const { kind, name } = defineProps<{ kind: CollectorKind; name: string }>()
const { t } = useI18n()
function formatEndpoint(ip = '', port = 0) {
  if (!port) return ip
  const isIpv6 = ip.includes(':')
  return isIpv6 ? `[${ip}]:${port}` : `${ip}:${port}`
}

async function loadRows(o: CallOptions) {
  const options = { ...o, params: { path: { name } } }
  if (!hasRight('alerts')) return
  if (kind === 'inputs') return unwrap(client.GET('/api/v1/settings/inputs/{name}/lines', options))
  const packets = await unwrap(client.GET('/api/v1/settings/sources/{name}/packets', options))
  // A packet is given the shape of a log line, with its protocol in the sender's column.
  return packets.map((p) => ({
    time: p.time,
    sender: p.protocol,
    text: [
      p.src_ip && `${formatEndpoint(p.src_ip, p.src_port)} → ${formatEndpoint(p.dest_ip, p.dest_port)}`,
      p.vlan && `VLAN ${p.vlan}`,
      formatBytes(p.length),
    ]
      .filter(Boolean)
      .join('  '),
  }))
}
const { data, error } = useLoad(loadRows, { every: 2000, watch: () => [kind, name] })
</script>

<template>
  <div class="newest">
    <ErrorMessage :text="error" />
    <p v-if="!hasRight('alerts')" class="note">{{ t('collection.permission_required') }}</p>
    <p v-else-if="data && !data.length" class="note">{{ t(`collection.${kind}.nothing`) }}</p>
    <ol v-else class="mono" tabindex="0" :aria-label="t(`collection.${kind}.newest`)">
      <li v-for="(r, i) in data" :key="i">
        <span class="note">{{ formatTime(r.time) }}</span>
        <span class="second clip sender" :title="r.sender">{{ r.sender }}</span>
        <span class="text">{{ r.text }}</span>
      </li>
    </ol>
  </div>
</template>

<style scoped>
.newest {
  padding: 8px 12px;
  border-radius: 6px;
  background: var(--sunken);
}
ol {
  max-height: 168px;
  overflow: auto;
}
li {
  display: flex;
  align-items: baseline;
  gap: 10px;
}
li > .note,
.sender {
  flex: none;
  max-width: 25%;
}
.text {
  min-width: 0;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
