<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { softwareOf, type InventoryRow } from './assets'
import ContentSection from '../../parts/ContentSection.vue'
import { formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'

/** The services of a machine, and their clients. */
defineProps<{ row: InventoryRow; scannable: boolean }>()
const { t } = useI18n()
</script>

<template>
  <ContentSection
    class="services"
    :title="t('discovery.services')"
    :note="
      row.machine?.scanned
        ? t('discovery.scanned', { at: formatMinute(row.machine.scanned) })
        : t('discovery.unscanned')
    "
  >
    <template #end>
      <RouterLink v-if="scannable" :to="{ path: '/assets/scans', query: { target: row.ip } }">
        {{ t('scans.title') }}…
      </RouterLink>
    </template>
    <p v-for="s in row.machine?.services" :key="s.port + s.transport" class="line">
      <span>{{ s.port }}{{ s.transport === 'udp' ? '/udp' : '' }}</span>
      <span>{{ softwareOf(s) || t('discovery.unidentified') }}</span>
      <span v-if="s.exposed" class="note warn">{{ t('discovery.exposed') }}</span>
      <span v-else-if="s.clients" class="note" :title="s.clients.join(' ')">
        {{ s.clients.length > 2 ? t('discovery.internal_only') : formatNames(s.clients) }}
      </span>
    </p>
    <p v-if="!row.machine?.services" class="note">{{ t('discovery.no_services') }}</p>
  </ContentSection>
</template>

<style scoped src="./address.css"></style>
