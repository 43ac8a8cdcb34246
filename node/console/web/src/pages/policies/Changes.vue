<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { nameOf, tree } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { diffRuleOptions } from './rule-text'

/**
 * The lines of a policy that were added, changed and removed. `sid` is set for a line that is a signature rule.
 * `changes.to` is the new version, or 0 for a draft.
 */
const { changes, limit = Infinity } = defineProps<{ changes: Schemas['PolicyChanges']; limit?: number }>()
const { t } = useI18n()
const signs = { added: '+', changed: '~', removed: '−' }

/**
 * Describes the effect of a change. A site combines all its lists, so changing a line has no effect while another list
 * contains the same entry. `held_by` names those lists as ISSUER/NAME. If they apply only at some sites, `held_at`
 * names the sites.
 */
function effectOf({ held_by, held_at }: Schemas['PolicyChange'], changeKind: keyof typeof signs) {
  if (!held_by) return t(`policies.change_type.${changeKind}`)
  const lists = held_by
    .map((key) => key.split('/'))
    .map(([issuer, name]) => (issuer === tree.root?.site ? name! : `${nameOf(issuer!)} ${name}`))
  return (
    t(`block_impact.overlap.${changeKind}`, { lists: formatNames(lists, 2) }) +
    (held_at ? t('block_impact.overlap.only_at_sites', { sites: formatNames(held_at.map(nameOf), 2) }) : '')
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
      changeKind,
      effect: effectOf(c, changeKind),
      hasNoEffect: !!c.held_by && !c.held_at,
      text,
      brief: c.sid ? text.slice(text.indexOf('(') + 1, -1) : text, // of a rule, only the options in parentheses
      // `went` holds the removed options of a rule, and `came` the added ones.
      diff: c.old && c.new ? diffRuleOptions(c.old, c.new) : undefined,
    }
  }),
)
const omittedCount = computed(() => changes.added + changes.changed + changes.removed - rows.value.length)
</script>

<template>
  <ul v-if="rows.length" class="changes">
    <li v-for="(c, i) in rows" :key="i" :class="c.changeKind">
      <code aria-hidden="true">{{ c.hasNoEffect ? '=' : signs[c.changeKind] }}</code>
      <RouterLink v-if="c.sid && changes.to" class="mono plain" :to="`/policies/rules/sid/${c.sid}`">
        {{ c.sid }}
      </RouterLink>
      <code v-if="c.diff" class="text" :title="c.text">
        <del>{{ c.diff.went }}</del>
        <ins>{{ c.diff.came }}</ins>
      </code>
      <code v-else class="text clip" :title="c.text">{{ c.brief }}</code>
      <span class="second">{{ c.effect }}</span>
    </li>
  </ul>
  <p v-else class="second">{{ t('policies.no_changes') }}</p>
  <p v-if="omittedCount" class="note">{{ t('word.more', { n: formatCount(omittedCount) }) }}</p>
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
