<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Conditions } from './exception'
import ExceptionFields from './ExceptionFields.vue'
import {
  applyPlan,
  describeProgress,
  newProgress,
  undoProgress,
  type FalseAlarmPlan,
  type Match,
  type MatchImpact,
  type Remedy,
} from './false-alarm'
import { groupTitle, type Group } from './group'
import RuleChangeField from './RuleChangeField.vue'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf } from '../../tree'
import { formatCount, formatNames, formatTime } from '../../words/format'
import { entityOf } from '../../words/node'

/**
 * Marks alert groups as false alarms. It can also mark the matching open groups, suppress future alerts, and lower or
 * disable the rule, and shows first what that would have hidden.
 *
 * With a `remedy` from the list of noisy rules, the options are filled in. `groups` is then only a sample of the rule,
 * which is left alone unless it is open or carries the suppression.
 */
const {
  groups,
  remedy,
  initialDays = '7',
  onChanged,
} = defineProps<{
  groups: Group[]
  remedy?: Remedy
  initialDays?: '7' | '30'
  /** Reloads the page's data. It is a prop, because an undo calls it after the dialog has closed. */
  onChanged: () => unknown
}>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const mayTriage = hasRight('triage')

const matchOfRemedy: Partial<Record<Remedy, Match>> = {
  suppress_source: 'source',
  suppress_target: 'target',
  disable: 'rule',
}
const reason = ref('')
const days = ref(initialDays)
const match = ref<Match>((remedy && matchOfRemedy[remedy]) ?? 'selected')
const wantsSuppression = ref(!!remedy?.startsWith('suppress'))
const suppressDays = ref(30)
const except = ref<Conditions>()
const ruleIndex = ref(0)
/** The line of the chosen override, or '' to leave the rule as it is. */
const changeLine = ref('')
const riskAccepted = ref(false)
const overrule = ref(false)

const ids = groups.map((g) => g.id)
const preview = useLoad(
  (o) =>
    unwrap(
      client.POST('/api/v1/triage/false-alarm-preview', {
        ...o,
        body: { groups: ids, days: +days.value, except: except.value },
      }),
    ),
  { watch: () => [days.value, except.value] },
)
const periods = computed(() => (['7', '30'] as const).map((n) => ({ value: n, label: t('false_alarm.days', { n }) })))
const chosenMatch = computed(() => preview.data.value?.matches.find((m) => m.match === match.value))
const rule = computed(() => preview.data.value?.rules[ruleIndex.value])
const change = computed(() => rule.value?.changes.find((c) => c.line === changeLine.value))
const suppresses = computed(() => mayTriage && wantsSuppression.value && !!chosenMatch.value?.suppressible)

watch(
  preview.data,
  () => {
    // The changes are listed from the next lower level down to disabling.
    const action = remedy === 'lower' ? 'level' : remedy
    const proposed = rule.value?.changes.find((c) => c.action === action && !c.locked_by)
    if (proposed && hasRight('issue')) changeLine.value = proposed.line
  },
  { once: true },
)

// Somebody who chooses a condition wants an exception, usually for the one server or host.
watch(
  () => !!except.value,
  (hasConditions) => {
    wantsSuppression.value = hasConditions
    changeLine.value = ''
    const hasTarget = preview.data.value?.matches.some((m) => m.match === 'target')
    if (!hasConditions) match.value = 'selected'
    else if (['selected', 'rule'].includes(match.value)) match.value = hasTarget ? 'target' : 'site'
  },
)
const selectedMatch = computed(() => preview.data.value?.matches[0])
const isUnmatched = computed(() => !!except.value && selectedMatch.value?.impact.alerts === 0)
const warnings = computed(() => (suppresses.value && preview.data.value?.warnings) || [])

const plan = computed<FalseAlarmPlan>(() => {
  const marksSample = suppresses.value || groups[0]!.state === 'open'
  // Lowering a rule is no verdict on its sample.
  const selected = !remedy || (marksSample && match.value !== 'selected') ? ids : []
  const suppress = match.value as NonNullable<FalseAlarmPlan['suppress']>['match']
  return {
    reason: reason.value,
    mark: mayTriage ? [...selected, ...(chosenMatch.value?.open_groups ?? [])] : [],
    suppress: suppresses.value ? { match: suppress, hours: suppressDays.value * 24, groups: ids } : undefined,
    except: except.value,
    change: change.value,
    // Agreeing with a colleague's verdict overrules nobody.
    overrule: overrule.value || (groups.every((g) => g.state === 'false') && !chosenMatch.value?.open_groups.length),
  }
})

const reachesFurther = computed(() => !!change.value || (mayTriage && match.value !== 'selected'))
/** The counts of the groups that may be real attacks, among all that the chosen options cover. */
const risks = computed(() => {
  const impacts = [mayTriage && chosenMatch.value?.impact, change.value && rule.value?.impact].filter((i) => !!i)
  return (['real', 'compromised', 'incident'] as const)
    .map((kind) => ({ kind, n: Math.max(0, ...impacts.map((impact) => impact[kind])) }))
    .filter(({ n }) => n > 0)
})
// The user accepts the risks that were shown, and not those of a later choice.
watch(
  () => JSON.stringify([risks.value, warnings.value]),
  () => (riskAccepted.value = false),
)
const needsAcceptance = computed(() => reachesFurther.value && risks.value.length + warnings.value.length > 0)

const effects = computed(() => {
  const describe = (key: string, impact: MatchImpact['impact']) =>
    t(key, { days: days.value, alerts: formatCount(impact.alerts), groups: formatCount(impact.groups) })
  const action = change.value?.action
  const moreOpen = mayTriage && chosenMatch.value?.more_open
  if (isUnmatched.value) return [t('false_alarm.except.unmatched')]
  const marked = plan.value.mark.length - (selectedMatch.value?.mixed ?? 0)
  const describeCount = (kind: 'derived' | 'mixed' | 'unknown') => {
    const n = plan.value.mark.length > 0 && chosenMatch.value?.[kind]
    return n && t(`false_alarm.effect.${kind}`, { n: formatCount(n) })
  }
  return [
    marked > 0 && t('false_alarm.effect.mark', { n: formatCount(marked) }),
    describeCount('derived'),
    describeCount('mixed'),
    moreOpen && t('false_alarm.effect.more', { n: formatCount(moreOpen) }),
    suppresses.value && action !== 'disable' && describe('false_alarm.effect.hide', chosenMatch.value!.impact),
    action &&
      describe(action === 'disable' ? 'false_alarm.effect.hide' : 'false_alarm.effect.lower', rule.value!.impact),
    describeCount('unknown'),
  ].filter((text): text is string => !!text)
})

/** Names the ends that a match compares. They are spelled out because either may be the victim. */
function formatEnds(kind: Match) {
  const sources = [...new Set(groups.map((g) => g.source ?? ''))]
  const targets = [...new Set(groups.map((g) => [g.target, entityOf(g.entity)].filter(Boolean).join(' · ')))]
  const ends: Partial<Record<Match, string[][]>> = { pair: [sources, targets], source: [sources], target: [targets] }
  return ends[kind]?.map((names) => formatNames(names)).join(' → ')
}
function formatCounts({ impact, sites }: MatchImpact) {
  const counts = t('false_alarm.counts', {
    alerts: formatCount(impact.alerts),
    groups: formatCount(impact.groups),
    open: formatCount(impact.open),
  })
  return sites > 1 ? `${counts} · ${t('false_alarm.sites', { n: sites })}` : counts
}
const suppressionHint = computed(() =>
  ['selected', 'rule'].includes(match.value) ? t('false_alarm.suppress_hint') : t('false_alarm.not_suppressible'),
)
const originNames = computed(() => formatNames([...new Set(groups.map((g) => nameOf(g.origin)))]))

const progress = reactive(newProgress())
const { run, busy, error } = useAction()
/** Once a part of the plan is done, the options are fixed, so that a retry completes the same plan. */
const completedSteps = computed(() => describeProgress(progress))
const isReady = computed(() => {
  const hasWork = (plan.value.mark.length > 0 && !isUnmatched.value) || !!change.value
  // A verdict on the selected groups alone does not wait for the counts.
  const isCounted = !reachesFurther.value || (!!chosenMatch.value && !preview.busy.value && !preview.error.value)
  return hasWork && isCounted && !busy.value && (!needsAcceptance.value || riskAccepted.value)
})
const confirmLabel = computed(() => {
  if (progress.failures.length) return t('false_alarm.retry')
  return t(!plan.value.mark.length && change.value ? 'false_alarm.apply' : 'alerts.action.false')
})

async function submit() {
  await applyPlan(plan.value, progress)
  onChanged()
  if (completedSteps.value.length) {
    const canUndo = progress.receipts.length > 0 || !!progress.change
    const warning = progress.failures.length > 0 || Object.keys(progress.pending).length > 0
    const undo = () => undoProgress(progress).finally(onChanged)
    toast(completedSteps.value.join(t('alert_list.separator')), canUndo ? undo : undefined, { warning })
  }
  if (!progress.failures.length) emit('close')
}
function submitOnEnter(e: KeyboardEvent) {
  if (e.isComposing) return
  e.preventDefault()
  const field = e.target as HTMLTextAreaElement
  if (isReady.value) field.form?.requestSubmit()
}
</script>

<template>
  <ConfirmDialog
    class="false-alarm"
    :title="t('alerts.dialog.false')"
    :confirm-label
    :error
    :ready="isReady"
    :danger="change?.action === 'disable'"
    @confirmed="run(submit)"
    @cancel="emit('close')"
  >
    <p class="second clip">
      {{ groups.length > 1 ? t('alerts.selected', { n: groups.length }) : groupTitle(groups[0]!) }}
    </p>
    <fieldset class="options" :disabled="busy || completedSteps.length > 0">
      <label class="labelled">
        {{ t('alerts.dialog.false_text') }}
        <textarea
          v-model.trim="reason"
          name="reason"
          rows="2"
          maxlength="1000"
          required
          @keydown.enter.exact="submitOnEnter"
        />
      </label>
      <p v-if="!mayTriage" class="note">{{ t('false_alarm.no_triage_right') }}</p>
      <template v-else-if="preview.data.value">
        <ExceptionFields
          v-if="preview.data.value.variants.length"
          v-model="except"
          :variants="preview.data.value.variants"
        />
        <div class="matches" role="radiogroup" :aria-label="t('false_alarm.scope')">
          <p class="second">{{ t('false_alarm.scope') }}</p>
          <label v-for="m in preview.data.value.matches" :key="m.match" class="option">
            <input v-model="match" type="radio" name="match" :value="m.match" />
            <span>
              {{ t(`false_alarm.match.${remedy && m.match === 'selected' ? 'none' : m.match}`) }}
              <span class="mono second">{{ formatEnds(m.match) }}</span>
              <span v-if="m.match !== 'selected'" class="note counts">{{ formatCounts(m) }}</span>
            </span>
          </label>
        </div>
        <div v-if="chosenMatch?.suppressible" class="suppression">
          <label class="inline">
            <input v-model="wantsSuppression" type="checkbox" name="suppress" />
            {{ t('false_alarm.suppress') }}
          </label>
          <template v-if="wantsSuppression">
            <label class="inline">
              {{ t('alerts.suppress.days') }}
              <input v-model="suppressDays" type="number" name="days" min="1" max="90" required />
            </label>
            <p class="note">{{ t('alerts.suppress.effect', { places: originNames }) }}</p>
          </template>
        </div>
        <p v-else class="note">{{ suppressionHint }}</p>
      </template>
      <RuleChangeField
        v-if="preview.data.value && !except"
        v-model="changeLine"
        v-model:rule-index="ruleIndex"
        :rules="preview.data.value.rules"
      />
      <div class="effects">
        <div role="status">
          <p v-for="text in effects" :key="text">{{ text }}</p>
        </div>
        <SegmentedControl v-model="days" :options="periods" :label="t('false_alarm.period')" />
      </div>
      <p v-if="preview.data.value?.partial" class="warn">
        {{ t('alerts.partial', { at: formatTime(preview.data.value.partial) }) }}
      </p>
      <ErrorMessage :text="preview.error.value" />
      <div v-if="risks.length || warnings.length" class="risks" role="alert">
        <b v-if="warnings.length" class="warn">{{ t('false_alarm.warning.title') }}</b>
        <p v-for="warning in warnings" :key="warning">{{ t(`false_alarm.warning.${warning}`) }}</p>
        <b v-if="risks.length" class="warn">{{ t('false_alarm.risk.title') }}</b>
        <p v-for="{ kind, n } in risks" :key="kind">{{ t(`false_alarm.risk.${kind}`, { n: formatCount(n) }) }}</p>
        <label v-if="needsAcceptance" class="inline">
          <input v-model="riskAccepted" type="checkbox" name="accept" />
          {{ t('false_alarm.risk.accept') }}
        </label>
      </div>
    </fieldset>
    <div v-if="progress.failures.length" class="outcome">
      <p v-for="text in completedSteps" :key="text">{{ text }}</p>
      <ErrorMessage v-for="text in progress.failures" :key="text" :text />
      <label v-if="progress.contested" class="inline">
        <input v-model="overrule" type="checkbox" name="overrule" />
        {{ t('false_alarm.overrule') }}
      </label>
    </div>
  </ConfirmDialog>
</template>

<style scoped>
dialog.false-alarm {
  width: 560px;
}
.false-alarm :deep(form) {
  grid-template-columns: minmax(0, 1fr);
}
.options {
  display: grid;
  gap: 12px;
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
.option {
  display: flex;
  align-items: flex-start;
  gap: 8px;
  margin: 4px 0 0;
  color: var(--ink);
  overflow-wrap: anywhere;
}
.option input {
  flex: none;
  width: 16px;
  height: 16px;
  margin: 2px 0 0;
  accent-color: var(--accent);
}
.counts {
  display: block;
}
.suppression,
.effects {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: space-between;
  gap: 4px 16px;
}
.suppression p {
  flex-basis: 100%;
}
.suppression input[type='number'] {
  width: 72px;
}
.inline {
  margin: 0;
  color: var(--ink);
}
.effects,
.risks {
  padding: 8px 12px;
  border-radius: 6px;
  background: var(--sunken);
}
.risks {
  border-left: 3px solid var(--medium-text);
}
.risks label {
  margin-top: 6px;
}
</style>
