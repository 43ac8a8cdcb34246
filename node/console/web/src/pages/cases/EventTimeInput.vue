<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { serverTime } from '../../clock'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import { toBeijingTime } from '../../words/format'

/**
 * An input for the time of an event, in Beijing time; empty means now. An earlier time is needed for events that are
 * recorded afterwards, such as a telephone call.
 */
defineProps<{ label: string }>()
const at = defineModel<string>({ required: true })
const { t } = useI18n()
const options = computed(() => ['now', 'earlier'].map((value) => ({ value, label: t(`cases.time.${value}`) })))
const mode = ref(at.value ? 'earlier' : 'now')

function choose(to: string) {
  mode.value = to
  // The input takes the date and time without a zone: YYYY-MM-DDTHH:MM:SS.
  at.value = to === 'now' ? '' : toBeijingTime(serverTime()).slice(0, 19)
}
</script>

<template>
  <div class="when inline">
    <span class="second">{{ label }}</span>
    <SegmentedControl :model-value="mode" :options :label @update:model-value="choose" />
    <input
      v-if="mode === 'earlier'"
      v-model="at"
      type="datetime-local"
      step="1"
      name="at"
      :aria-label="label"
      required
    />
  </div>
</template>

<style scoped>
.when {
  gap: 12px;
  min-height: 34px;
  white-space: nowrap;
}
@media (max-width: 700px) {
  .when {
    flex-wrap: wrap;
  }
}
</style>
