<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { formatCount } from '../../words/format'
import { changeOverrides, levels, type OverrideAction } from './overrides'
import CompileProgress from './CompileProgress.vue'

/**
 * The dialog that adds an override, which disables or enables rules, changes their alert level or limits their alert
 * rate. Given a `rule`, the user applies it to that rule, to the rule's file (`group`) or to its class. Without a
 * `rule`, the user types the selector.
 */
const { action, rule } = defineProps<{ action: OverrideAction; rule?: Schemas['TrafficRule'] }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const form = reactive({
  action,
  selector: String(rule?.sid ?? ''),
  level: levels[(rule?.level || 4) - 1], // a rule's level runs from 1 (critical) to 4 (low)
  // The next four fields are the options of a Suricata threshold.
  type: 'limit',
  track: 'by_src',
  count: 1,
  seconds: 300,
  note: '',
})
const selectorOptions = computed(() =>
  [
    { value: String(rule?.sid), label: t('overrides.scope.rule', { sid: rule?.sid }) },
    rule?.group && { value: `group:${rule.group}`, label: t('overrides.scope.group', { name: rule.group }) },
    rule?.class && { value: `classtype:${rule.class}`, label: t('overrides.scope.class', { name: rule.class }) },
  ].flatMap((option) => option || []),
)
const { run, busy, error } = useAction()

/** Formats the form as a line of the override list: the action, the quoted selector, the argument and a comment. */
function formatOverrideLine() {
  const threshold = `type ${form.type}, track ${form.track}, count ${form.count}, seconds ${form.seconds}`
  const argumentByAction = { disable: '', enable: '', level: form.level, threshold }
  const escapedSelector = form.selector.replace(/[\\"]/g, '\\$&')
  return `${form.action} "${escapedSelector}" ${argumentByAction[form.action]} # ${form.note}`
}

async function add() {
  const result = await changeOverrides({ add: [formatOverrideLine()] })
  // `matched` counts the selected rules. Of these, `failed` stay unchanged, because the engine would reject the change.
  const [added] = result.added
  toast(
    added?.matched
      ? t('overrides.added', { n: formatCount(added.matched - (added.failed ?? 0)) })
      : t('overrides.added_none'),
  )
  emit('done')
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    class="override"
    :title="rule ? t(`overrides.dialog_title.${action}`) : t('overrides.add')"
    :consequences="[t('overrides.reach'), t('overrides.persistence_note')]"
    :confirm-label="t(`overrides.action.${form.action}`)"
    :ready="!busy"
    :error
    @confirmed="run(add)"
    @cancel="emit('close')"
  >
    <label v-if="!rule" class="labelled">
      {{ t('overrides.what') }}
      <select v-model="form.action" name="action">
        <option v-for="a in ['disable', 'enable', 'level', 'threshold']" :key="a" :value="a">
          {{ t(`overrides.action.${a}`) }}
        </option>
      </select>
    </label>
    <label class="labelled">
      {{ t('overrides.selector') }}
      <select v-if="rule" v-model="form.selector" name="selector">
        <option v-for="s in selectorOptions" :key="s.value" :value="s.value">{{ s.label }}</option>
      </select>
      <input v-else v-model.trim="form.selector" name="selector" required autocomplete="off" />
    </label>
    <p v-if="!rule" class="note">{{ t('overrides.selector_help') }}</p>
    <label v-if="form.action === 'level'" class="labelled">
      {{ t('overrides.level') }}
      <select v-model="form.level" name="level">
        <option v-for="(l, i) in levels" :key="l" :value="l">{{ t(`severity.${i + 1}`) }}</option>
      </select>
    </label>
    <div v-if="form.action === 'threshold'" class="fields">
      <label v-for="n in ['seconds', 'count'] as const" :key="n" class="labelled">
        {{ t(`overrides.${n}`) }}
        <input v-model="form[n]" :name="n" type="number" min="1" max="1000000" required />
      </label>
      <label class="labelled">
        {{ t('overrides.track_label') }}
        <select v-model="form.track" name="track">
          <option v-for="x in ['by_src', 'by_dst', 'by_both', 'by_rule']" :key="x" :value="x">
            {{ t(`overrides.track.${x}`) }}
          </option>
        </select>
      </label>
      <label class="labelled">
        {{ t('overrides.type_label') }}
        <select v-model="form.type" name="type">
          <option v-for="x in ['limit', 'both', 'threshold']" :key="x" :value="x">
            {{ t(`overrides.type.${x}`, { count: form.count, seconds: form.seconds }) }}
          </option>
        </select>
      </label>
    </div>
    <label class="labelled">
      {{ t('overrides.note') }}
      <input v-model.trim="form.note" name="note" maxlength="200" autocomplete="off" />
    </label>
    <CompileProgress v-if="busy" :title="t('updates.issuing')" />
  </ConfirmDialog>
</template>

<style scoped>
dialog.override {
  width: 600px;
}
.fields {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 2fr);
  gap: 12px;
}
</style>
