<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'

/** The severity of an alert as one to four flames. Severity 1 is the worst, as in Suricata. */
const props = defineProps<{ severity: number; showLabel?: boolean }>()
const { t } = useI18n()
const litFlames = computed(() => Math.max(1, 5 - Math.min(4, props.severity || 4)))
const name = computed(() => ['low', 'medium', 'high', 'critical'][litFlames.value - 1])
</script>

<template>
  <span
    class="fires"
    :class="name"
    :aria-label="showLabel ? undefined : t(`severity.${5 - litFlames}`)"
    :role="showLabel ? undefined : 'img'"
  >
    <i v-for="n in 4" :key="n" :class="{ lit: n <= litFlames }" aria-hidden="true" />
    <span v-if="showLabel" class="word">{{ t(`severity.${5 - litFlames}`) }}</span>
  </span>
</template>

<style scoped>
.fires {
  display: inline-flex;
  align-items: center;
  gap: 2px;
}
i {
  width: 4px;
  height: 12px;
  border-radius: 1px;
  background: var(--off);
}
.low .lit {
  background: var(--low);
}
.low .word {
  color: var(--low-text);
}
.medium .lit {
  background: var(--medium);
}
.medium .word {
  color: var(--medium-text);
}
.high .lit {
  background: var(--high);
}
.high .word {
  color: var(--high-text);
}
.critical .lit {
  background: var(--critical);
}
.critical .word {
  color: var(--critical-text);
  font-weight: 600;
}
.word {
  margin-left: 6px;
}
</style>
