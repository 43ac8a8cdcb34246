<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatPerson } from './group'
import OrderStatus from './OrderStatus.vue'
import type { Schemas } from '../../api/client'
import { now } from '../../clock'
import { hasRight } from '../../session'
import { tierOf, tree } from '../../tree'
import { formatTime } from '../../words/format'

/** The actions taken on a group, at any tier, and who took them. */
defineProps<{ actions: Schemas['TriageAct'][]; origin: string }>()
defineEmits<{ undo: [act: string] }>()
const { t, te } = useI18n()
function actionKeyOf(a: Schemas['TriageAct']) {
  if (a.late) return 'alerts.act.late'
  return a.isolate ? 'alerts.act.isolate' : `alerts.act.${a.verb}`
}
const undoable = (a: Schemas['TriageAct']) =>
  hasRight('triage') && !a.undone && a.verb !== 'undo' && tierOf(tree.root?.site ?? '') <= tierOf(a.by.site)
</script>

<template>
  <ol class="course">
    <li v-for="a in actions" :key="a.id">
      <span class="second">{{ formatTime(a.at) }}</span>
      <div>
        <component :is="a.undone ? 's' : 'span'">
          {{ formatPerson(a.by) }}
          {{
            te(`alerts.act.${a.verb}`)
              ? t(actionKeyOf(a), {
                  to: formatPerson(a.to),
                  source: a.order?.source,
                })
              : a.verb
          }}
        </component>
        <p v-if="a.text" class="second text">{{ a.text }}</p>
        <OrderStatus v-if="a.order && !a.undone && Date.parse(a.order.until) > now" :act="a" :origin />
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
