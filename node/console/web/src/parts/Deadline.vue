<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Meter from './Meter.vue'
import { now } from '../clock'
import { deadlineStatus, type DeadlineTimes } from '../deadline'
import { formatDeadline, formatMinute } from '../words/time'

/**
 * The time left, in large digits above a progress bar. `small` shows only the digits, for a row. `verdict` replaces the text on the right. Digits
 * without a bar are labelled as counting up or down, unless they are `bare` because their row has that label.
 */
const props = defineProps<DeadlineTimes & { small?: boolean; bare?: boolean; verdict?: string }>()
const { t } = useI18n()
const status = computed(() => deadlineStatus(props, now.value))
const timeText = computed(() => {
  const { state } = status.value
  const unclear = state === 'counting' || (state === 'running' && props.small)
  return unclear && !props.bare
    ? t(`deadline.${state}`, { time: formatDeadline(status.value) })
    : formatDeadline(status.value)
})
const sideText = computed(() => {
  if (props.done)
    return t(props.due && status.value.state === 'met' ? 'deadline.met' : 'deadline.done', {
      at: formatMinute(props.done),
    })
  if (props.paused) return ''
  return props.due
    ? t('deadline.due', { at: formatMinute(props.due) })
    : t('deadline.since', { at: formatMinute(props.start) })
})
</script>

<template>
  <span v-if="small" class="face" :class="[status.state, { bad: status.red }]" :title="sideText">{{ timeText }}</span>
  <div v-else class="deadline">
    <p class="spread">
      <b
        class="face"
        :class="[status.state, { bad: status.red, near: !done && !paused && due && status.ms < 86_400_000 }]"
      >
        {{ timeText }}
      </b>
      <span class="note inline">
        <Check v-if="status.state === 'met' && !verdict" class="icon" aria-hidden="true" />
        {{ verdict || sideText }}
      </span>
    </p>
    <Meter v-if="due" :fraction="status.part" :tone="status.red ? 'critical' : 'low'" />
    <slot />
  </div>
</template>

<style scoped>
.deadline {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 3px;
}
.face {
  white-space: nowrap;
}
b {
  font-size: 16px;
  line-height: 24px;
}
.near {
  font-size: 22px;
  line-height: 28px;
}
.bad {
  font-weight: 600;
}
.met,
.paused {
  color: var(--ink2);
}
.over {
  padding: 0 6px;
  border-radius: 3px;
  background: var(--critical-fill);
  color: #fff;
}
.meter {
  margin-bottom: 2px;
}
</style>
