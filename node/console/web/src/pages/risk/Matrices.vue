<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'

/**
 * The three lookup matrices of a risk rating, with the row and column that the rating used highlighted.
 *
 * Threat and vulnerability (`weakness`) give the likelihood. Asset value and vulnerability give the loss. Loss and
 * likelihood give the risk. Grades count from 1. The class `along` marks the used row, and `down` the used column.
 */
const { method, rating } = defineProps<{ method: Schemas['RiskMethod']; rating: Schemas['RiskRating'] }>()
const { t } = useI18n()
const steps = computed(
  () =>
    [
      { name: 'likelihood', row: rating.threat, column: rating.weakness },
      { name: 'loss', row: rating.value, column: rating.weakness },
      { name: 'risk', row: rating.loss.grade, column: rating.likelihood.grade },
    ] as const,
)
</script>

<template>
  <div class="matrices">
    <figure v-for="s in steps" :key="s.name">
      <div class="cells" aria-hidden="true">
        <template v-for="(cells, r) in method[s.name].cells" :key="r">
          <span v-for="(n, c) in cells" :key="c" :class="{ along: r + 1 === s.row, down: c + 1 === s.column }">
            {{ n }}
          </span>
        </template>
      </div>
      <figcaption>
        <p class="note">{{ t(`risk.matrix_inputs.${s.name}`, s) }}</p>
        {{ t(`risk.matrix_result.${s.name}`, rating[s.name]) }}
      </figcaption>
    </figure>
  </div>
</template>

<style scoped>
.matrices {
  display: grid;
  grid-template-columns: repeat(3, 1fr);
  gap: 16px;
}
.cells {
  display: grid;
  grid-template-columns: repeat(5, 1fr);
  margin-bottom: 6px;
  border: 1px solid var(--line);
  color: var(--ink3);
  font-size: 12px;
  line-height: 22px;
  text-align: center;
}
.along,
.down {
  background: var(--sunken);
}
.along.down {
  background: var(--soft);
  box-shadow: inset 0 0 0 1.5px var(--accent);
  color: var(--ink);
  font-weight: 600;
}
</style>
