<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { nameOf, tree } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { diffRuleOptions } from './rule-text'

/** The lines that were added, changed and removed. */
const { changes, limit = Infinity } = defineProps<{ changes: Schemas['PolicyChanges']; limit?: number }>()
const { t } = useI18n()
const signs = { added: '+', changed: '~', removed: '−' }

/**
 * Lists are combined, so a changed line has no effect while other lists (`held_by`) contain it. If that is so only
 * at some sites, `held_at` names them.
 */
function effectOf({ held_by, held_at }: Schemas['PolicyChange'], changeKind: keyof typeof signs) {
  if (!held_by) return t(`policies.how.${changeKind}`)
  const lists = held_by
    .map((key) => key.split('/'))
    .map(([issuer, name]) => (issuer === tree.root?.site ? name! : `${nameOf(issuer!)} ${name}`))
  return (
    t(`covers.held.${changeKind}`, { lists: formatNames(lists, 2) }) +
    (held_at ? t('covers.held.at', { sites: formatNames(held_at.map(nameOf), 2) }) : '')
  )
}
function changeKindOf(change: Schemas['PolicyChange']): keyof typeof signs {
  if (!change.old) return 'added'
  return change.new ? 'changed' : 'removed'
}

const rows = computed(() =>
  changes.changes.slice(0, limit).map((c) => {
    const text = c.new ?? c.old ?? ''
    const changeKind = changeKindOf(c)
    return {
      sid: c.sid,
      how: changeKind,
      effect: effectOf(c, changeKind),
      kept: !!c.held_by && !c.held_at,
      text,
      brief: c.sid ? text.slice(text.indexOf('(') + 1, -1) : text,
      parts: c.old && c.new ? diffRuleOptions(c.old, c.new) : undefined,
    }
  }),
)
const more = computed(() => changes.added + changes.changed + changes.removed - rows.value.length)
</script>

<template>
  <ul v-if="rows.length" class="changes">
    <li v-for="(c, i) in rows" :key="i" :class="c.how">
      <code aria-hidden="true">{{ c.kept ? '=' : signs[c.how] }}</code>
      <RouterLink v-if="c.sid && changes.to" class="mono plain" :to="`/policies/rules/sid/${c.sid}`">
        {{ c.sid }}
      </RouterLink>
      <code v-if="c.parts" class="text" :title="c.text">
        <del>{{ c.parts.went }}</del>
        <ins>{{ c.parts.came }}</ins>
      </code>
      <code v-else class="text clip" :title="c.text">{{ c.brief }}</code>
      <span class="second">{{ c.effect }}</span>
    </li>
  </ul>
  <p v-else class="second">{{ t('policies.same') }}</p>
  <p v-if="more" class="note">{{ t('word.more', { n: formatCount(more) }) }}</p>
</template>

<style scoped>
ul.changes {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 3px;
  padding: 0;
}
li {
  display: flex;
  gap: 16px;
  padding: 5px 10px;
  border-radius: 3px;
  background: var(--sunken);
  font-size: 12px;
}
li > * {
  flex: none;
}
.added {
  background: var(--soft);
}
.changed {
  background: var(--medium-soft);
}
.text {
  flex: 1;
  overflow-wrap: anywhere;
}
del:not(:empty) {
  margin-right: 1ch;
  color: var(--ink2);
}
ins {
  font-weight: 600;
  text-decoration: none;
}
</style>
