<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Meter from './Meter.vue'
import { now } from '../clock'
import { deadlineStatus, type DeadlineTimes } from '../deadline'
import { formatDeadline, formatMinute, markProvisional } from '../words/time'

/**
 * Shows the time left until a deadline, in large digits above a progress bar. Without `due` there is no time limit: the
 * state is "counting", and the time elapsed since `start` is shown. `done` is the time at which the task was finished.
 */
const props = defineProps<
  DeadlineTimes & {
    /** Show only the digits, for use in a row. */
    small?: boolean
    /** Replaces the text on the right. */
    verdict?: string
  }
>()
const { t } = useI18n()
// `ms` is the time that the digits show, and `part` is the fraction of the time limit that is used. `red` means that
// the deadline is urgent or was missed.
const status = computed(() => deadlineStatus(props, now.value))
const timeText = computed(() => {
  const { state } = status.value
  const time = formatDeadline(status.value)
  // Without a progress bar, the digits alone do not show whether they count up or down.
  const needsLabel = state === 'counting' || (state === 'running' && props.small)
  const text = needsLabel ? t(`deadline.${state}`, { time }) : time
  return props.small && props.due ? markProvisional(text, props) : text
})
const sideText = computed(() => {
  if (props.done) {
    const metTimeLimit = props.due && status.value.state === 'met'
    return t(metTimeLimit ? 'deadline.met' : 'deadline.done', { at: formatMinute(props.done) })
  }
  if (props.paused) return ''
  return props.due
    ? markProvisional(t('deadline.due', { at: formatMinute(props.due) }), props)
    : t('deadline.since', { at: formatMinute(props.start) })
})
/** Whether an open deadline is less than a day away, or less than a day overdue. */
const isNear = computed(() => !props.done && !props.paused && !!props.due && status.value.ms < 86_400_000)
</script>

<template>
  <span v-if="small" class="face" :class="[status.state, { bad: status.red }]" :title="sideText">{{ timeText }}</span>
  <div v-else class="deadline">
    <p class="spread">
      <b class="face" :class="[status.state, { bad: status.red, near: isNear }]">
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
