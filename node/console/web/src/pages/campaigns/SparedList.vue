<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Indicator } from './campaign'
import { nameOf } from '../../tree'

/** Names the indicators that a block leaves out, each with its reason. */
const { indicators } = defineProps<{ indicators: Indicator[] }>()
const { t } = useI18n()
const spared = computed(() => indicators.filter((indicator) => indicator.spared))
</script>

<template>
  <div v-if="spared.length" class="spared">
    <b>{{ t('campaign.spared.title') }}</b>
    <p v-for="{ value, spared: reason, owner } in spared" :key="value" class="note">
      <span translate="no">{{ value }}</span>
      · {{ t(`campaign.spared.${reason}`, { site: owner && nameOf(owner) }) }}
    </p>
  </div>
</template>

<style scoped>
.spared {
  overflow-wrap: anywhere;
}
</style>
