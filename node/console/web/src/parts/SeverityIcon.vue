<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'

/** The severity of an alert as one to four lit bars. Severity 1 is the worst, as in Suricata. */
const props = defineProps<{ severity: number; showLabel?: boolean }>()
const { t } = useI18n()
/** The severity from 1 to 4. A missing or greater value counts as 4. */
const level = computed(() => Math.min(4, props.severity || 4))
const litBars = computed(() => 5 - level.value)
const name = computed(() => ['critical', 'high', 'medium', 'low'][level.value - 1])
</script>

<template>
  <span
    class="fires"
    :class="name"
    :aria-label="showLabel ? undefined : t(`severity.${level}`)"
    :role="showLabel ? undefined : 'img'"
  >
    <i v-for="n in 4" :key="n" :class="{ lit: n <= litBars }" aria-hidden="true" />
    <span v-if="showLabel" class="word">{{ t(`severity.${level}`) }}</span>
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
