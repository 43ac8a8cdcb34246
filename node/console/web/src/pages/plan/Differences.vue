<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { localizedWording } from '../../words/wording'

/**
 * The settings that differ between two versions of a response plan. In a change, `where` is the place of the setting in
 * the plan. If the setting is a deadline, `about` describes its obligation.
 */
defineProps<{ title: string; changes: Schemas['PlanChange'][] }>()
const { t } = useI18n()
const limit = ref(6)

function kindOf(change: Schemas['PlanChange']) {
  if (!change.old) return 'added'
  return change.new ? 'changed' : 'removed'
}
</script>

<template>
  <div class="differences">
    <div class="spread">
      <h2 class="inline">
        <span class="region">{{ title }}</span>
        <span class="note">{{ t('plan.change_count', { n: changes.length }) }}</span>
      </h2>
      <button v-if="changes.length > limit" class="link note" @click="limit = Infinity">
        {{ t('plan.all_changes') }}
      </button>
    </div>
    <p v-for="c in changes.slice(0, limit)" :key="c.where" class="spread" :class="kindOf(c)">
      <span>
        {{ c.about && localizedWording(c.about) }}
        <del v-if="c.old" class="second">{{ c.old }}</del>
        <b>{{ c.new }}</b>
      </span>
      <code class="second">{{ c.where }}</code>
    </p>
  </div>
</template>

<style scoped>
.differences {
  display: grid;
  gap: 3px;
  padding: 10px 20px;
}
h2 {
  margin-bottom: 6px;
}
p {
  padding: 4px 10px;
  border-radius: 3px;
  overflow-wrap: anywhere;
}
del {
  margin-inline: 6px;
}
.added {
  background: var(--soft);
}
.changed {
  background: var(--medium-soft);
}
.removed {
  background: var(--sunken);
}
</style>
