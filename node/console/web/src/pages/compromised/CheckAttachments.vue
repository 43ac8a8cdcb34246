<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CheckTarget, KeptCheck } from './checks'
import { hostLink } from '../../compromised'
import { localizedWording } from '../../words/wording'

/** Links to the hosts and incidents of a kept check. With a listener for `detach`, each has a button that removes it. */
const { check } = defineProps<{ check: KeptCheck; onDetach?: (target: CheckTarget) => void }>()
const { t } = useI18n()
const links = computed(() => [
  ...(check.hosts ?? []).map(({ id, label }) => ({
    text: localizedWording(label),
    to: hostLink(id),
    target: { host: id },
  })),
  ...(check.incidents ?? []).map((number) => ({
    text: number,
    to: `/incidents/${number}`,
    target: { incident: number },
  })),
])
</script>

<template>
  <span class="attachments">
    <span v-for="{ text, to, target } in links" :key="JSON.stringify(target)" class="inline">
      <RouterLink :to translate="no" @click.stop>{{ text }}</RouterLink>
      <button
        v-if="onDetach"
        class="tool second"
        :aria-label="t('kept_checks.detach', { name: text })"
        :title="t('kept_checks.detach', { name: text })"
        @click="onDetach(target)"
      >
        <X :size="14" />
      </button>
    </span>
  </span>
</template>

<style scoped>
.attachments {
  display: inline-flex;
  flex-wrap: wrap;
  gap: 2px 12px;
}
</style>
