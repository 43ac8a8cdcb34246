<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Host } from './deciding'
import Ask from '../../parts/Ask.vue'

/** Asks before addresses of the site's own are dropped, and names what stands there. */
const { verb, hosts } = defineProps<{ verb: string; hosts: Host[]; wrong: string }>()
defineEmits<{ yes: []; no: [] }>()
const { t } = useI18n()
const what = computed(() => (hosts.length === 1 ? hosts[0]!.address : t('alerts.addresses', { n: hosts.length })))
</script>

<template>
  <Ask :title="t(`alerts.confirm.${verb}`, { what })" :verb="t(`alerts.confirm.${verb}_verb`, { what })" :wrong danger @yes="$emit('yes')" @no="$emit('no')">
    <ul class="hosts" tabindex="0">
      <li v-for="h in hosts" :key="h.address">
        <b>{{ h.asset || t('alerts.confirm.unregistered') }}</b>
        <span class="mono second">{{ h.address }}</span>
      </li>
    </ul>
    <p class="second">{{ t(`alerts.confirm.${verb}_then`) }}</p>
  </Ask>
</template>

<style scoped>
.hosts {
  max-height: 200px;
  overflow: auto;
  overflow-wrap: anywhere;
}
li {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 8px;
}
</style>
