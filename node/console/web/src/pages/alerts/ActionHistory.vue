<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatConditions } from './exception'
import { formatPerson } from './group'
import OrderStatus from './OrderStatus.vue'
import type { Schemas } from '../../api/client'
import { hasRight } from '../../session'
import { tierOf, tree } from '../../tree'
import { formatTime } from '../../words/format'

/**
 * The actions taken on an alert group at any site, and who took them. An action's `order` is the order that it issued,
 * such as a block.
 */
defineProps<{ actions: Schemas['TriageAct'][] }>()
defineEmits<{ undo: [act: string] }>()
const { t, te } = useI18n()
function actionKeyOf(a: Schemas['TriageAct']) {
  // A claim is `late` if a user at another site had claimed the group first.
  if (a.late) return 'alerts.history.late'
  if (a.except && a.verb === 'note') return 'false_alarm.except.added'
  return a.isolate ? 'alerts.history.isolate' : `alerts.history.${a.verb}`
}
/** An action that the console has no message for is shown by its raw verb. */
function describeAction(a: Schemas['TriageAct']) {
  if (!te(`alerts.history.${a.verb}`)) return a.verb
  return t(actionKeyOf(a), { to: formatPerson(a.to), source: a.order?.source })
}
/** `tree.root` is this site. Tiers are numbered from the top, so a smaller number is a higher site. */
const wasTakenAtThisTierOrBelow = (a: Schemas['TriageAct']) => tierOf(tree.root?.site ?? '') <= tierOf(a.by.site)
const undoable = (a: Schemas['TriageAct']) =>
  hasRight('triage') && !a.undone && a.verb !== 'undo' && wasTakenAtThisTierOrBelow(a)
</script>

<template>
  <ol class="course">
    <li v-for="a in actions" :key="a.id">
      <span class="second">{{ formatTime(a.at) }}</span>
      <div>
        <component :is="a.undone ? 's' : 'span'">
          {{ formatPerson(a.by) }}
          {{ describeAction(a) }}
        </component>
        <p v-if="a.text" class="second text">{{ a.text }}</p>
        <p v-if="a.except" class="second text">
          {{ t('false_alarm.except.only', { conditions: formatConditions(a.except) }) }}
        </p>
        <p v-if="a.automatic" class="second">{{ t(`false_alarm.automatic.${a.automatic}`) }}</p>
        <OrderStatus v-if="a.order && !a.undone" :act="a" />
      </div>
      <button v-if="undoable(a)" class="link" @click="$emit('undo', a.id)">{{ t('word.undo') }}</button>
    </li>
  </ol>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr) auto;
  gap: 12px;
  align-items: start;
  padding-block: 2px;
  overflow-wrap: anywhere;
}
s {
  color: var(--ink3);
}
.text {
  white-space: pre-wrap;
}
</style>
