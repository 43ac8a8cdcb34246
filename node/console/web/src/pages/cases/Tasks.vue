<script setup lang="ts">
import { LockKeyhole, Square, SquareCheck } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, isBlocked, refusalText, useCaseDetails, type CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import { formatTermHeading, isStaff, joinParts } from '../../cases'
import { now } from '../../clock'
import { useAction } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatMinute } from '../../words/time'

type Task = Schemas['CaseTask']

/**
 * Returns a task's text. `do` holds it in Chinese and English, and `formatTermHeading` picks one and capitalizes it. A
 * trailing ID is removed: the node uses it to find the task's vulnerability, but it means nothing to a user.
 */
const textOf = (task: Task) => formatTermHeading(task.do).replace(/ \[[a-z]{16}\]$/, '')

/**
 * The tasks of a case. The slot is rendered below each task.
 *
 * A task's `offer` is the action that completes it. If that action is blocked, the task shows a lock and the reason.
 * `act` is the response, such as a block, that the site's devices carry out when the task is completed.
 */
const { view } = defineProps<{ view: CaseView; title?: string }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const { run, error } = useAction()
const tasks = computed(() => view.tasks ?? [])
const note = computed(() =>
  tasks.value.length
    ? t('cases.task.count', { n: tasks.value.length, done: tasks.value.filter((task) => task.done).length })
    : '',
)

const describeStatus = (task: Task) =>
  task.done
    ? joinParts(displayName(task.who), formatMinute(task.done))
    : joinParts(task.owner, task.due && t('deadline.due', { at: formatMinute(task.due) }), refusalText(task.offer))

/**
 * Completes a task. An ordinary task is completed immediately, because that can be undone. A dialog opens for a step
 * of the emergency plan, and for a task that belongs to another party's role (`foreign`).
 */
function completeTask({ offer, id, do: taskText }: Task) {
  if (!offer) return
  if (offer.entry.what === 'task done' && !offer.foreign) {
    // An entry is an event in the case's history, with its kind in `what` and its attributes in `said`. `enter` records
    // the first entry, and shows a toast from which the second can be recorded to undo it.
    const undoEntry = { what: 'task reopened', said: { task: id } }
    void run(() => caseDetails.enter(offer.entry, undoEntry))
  } else caseDetails.begin(offer, formatTermHeading(taskText))
}

/**
 * Opens the dialog for a new task. The array names the dialog's fields, and "?" marks the optional ones. `until` is the
 * due time, and `needs` is the event or task that must come first.
 */
function addTask() {
  caseDetails.beginOwn('task added', ['text', 'owner?', 'until?', 'needs?'])
}

function iconOf(task: Task) {
  if (task.done) return SquareCheck
  return isBlocked(task.offer) ? LockKeyhole : Square
}
</script>

<template>
  <ContentSection :title="title ?? t('cases.task.title')" :note>
    <template #end>
      <button v-if="isStaff() && !view.closed" class="link" @click="addTask">
        {{ t('cases.add') }}
      </button>
    </template>
    <ul v-if="tasks.length" class="tasks">
      <li v-for="task in tasks" :key="task.id" class="case-item">
        <button
          class="tool second"
          role="checkbox"
          :aria-checked="!!task.done"
          :aria-label="textOf(task)"
          :disabled="!!task.done || !task.offer || isBlocked(task.offer)"
          @click="completeTask(task)"
        >
          <component :is="iconOf(task)" :size="18" :stroke-width="1.6" />
        </button>
        <div>
          <p class="prose" :class="{ second: task.done }" :title="task.clause">{{ textOf(task) }}</p>
          <p class="note" :class="{ bad: !task.done && task.due && Date.parse(task.due) < now }">
            {{ describeStatus(task) }}
          </p>
          <RouterLink v-if="task.act" class="note" :to="{ path: '/incidents/linkage', query: { q: view.number } }">
            {{ t(task.done ? 'response_actions.view_case_orders' : `response_actions.task_hint.${task.act}`) }}
          </RouterLink>
          <slot :task />
        </div>
      </li>
    </ul>
    <p v-else class="note">{{ t('cases.task.none') }}</p>
    <ErrorMessage :text="error" />
  </ContentSection>
</template>

<style scoped>
.tool {
  margin: -3px -5px;
}
.tool:disabled {
  background: none;
  cursor: default;
}
[aria-checked='true'] svg {
  fill: var(--ink2);
  stroke: var(--surface);
  scale: 1.15;
}
@media (max-width: 700px) {
  .tool {
    margin: -9px -8px -9px -10px;
  }
}
</style>
