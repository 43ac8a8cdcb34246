<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'

/** The flag for an incident's level or a warning's colour: 1 is the most severe, and 0 is not graded. */
const { level = 0, warning } = defineProps<{ level?: number; warning?: boolean }>()
const { t, locale } = useI18n()
const numeral = computed(() => ['', 'I', 'II', 'III', 'IV', 'V'][level] ?? String(level))
const label = computed(() => {
  if (!level) return t('level_flag.none')
  return warning ? t(`level_flag.colour.${level}`) : t('level_flag.level', { level: numeral.value })
})
</script>

<template>
  <svg class="flag" :class="`level-${level}`" width="28" height="22" role="img" :aria-label="label">
    <title>{{ label }}</title>
    <path d="M3 1.5h24l-4.5 8 4.5 8H3z" />
    <line x1="1" x2="1" y1="0" y2="22" />
    <text x="12.5" y="14">{{ level && warning && locale === 'zh' ? label[0] : numeral }}</text>
  </svg>
</template>

<style scoped>
.flag {
  flex: none;
  vertical-align: middle;
  color: #fff;
  fill: var(--flag-blue);
}
line {
  stroke: var(--ink);
  stroke-width: 1.5;
}
text {
  fill: currentColor;
  font-size: 12px;
  font-weight: 600;
  text-anchor: middle;
}
.level-0 path {
  fill: none;
  stroke: var(--edge);
}
.level-1 {
  fill: var(--flag-red);
}
.level-2 {
  color: #000;
  fill: var(--flag-orange);
}
.level-3 {
  color: #000;
  fill: var(--flag-yellow);
}
</style>
