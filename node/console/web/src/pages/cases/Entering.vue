<script setup lang="ts">
import { computed, reactive, ref, toRef } from 'vue'
import { useI18n } from 'vue-i18n'
import Classes from './Classes.vue'
import { useCaseDetails, useVocabulary, verbOf, type EntryPrompt, type View } from './case-details'
import Grading from './Grading.vue'
import Phones from './Phones.vue'
import Reach from './Reach.vue'
import { keepUnsent } from './unsent'
import When from './When.vue'
import { heading, isStaff, levelOf, term } from '../../cases'
import SignDialog from '../../parts/SignDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { translateValue } from '../../words/node'
import { toBeijingTime } from '../../words/format'
import { fromBeijing } from '../people/people'

/**
 * Asks for the values that an offer (an action that the node allows) leaves open, and records the entry in the case. A field requested with a question
 * mark is optional.
 */
const { prompt: q, view } = defineProps<{ prompt: EntryPrompt; view: View }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const { data: words, error } = useVocabulary(view.number)
const asks = (name: string) => q.ask?.includes(name) ?? false
const corrects = q.entry.what === 'corrected'
const signs = q.sign && !q.foreign
const roleOpen = !q.entry.by && (asks('colour') || asks('by')) // the acting role depends on the answers
const toCall = asks('answered') ? q.entry.to : q.foreign && q.entry.by && [q.entry.by]
const title = computed(() => q.title ?? verbOf(q))

const formValues = reactive<Record<string, string | undefined>>({
  ...(asks('facts') && view.facts),
  ...(asks('class') && { class: view.class?.en }),
  ...(asks('level') && { level: view.level?.key }),
  ...q.entry.said,
})
const [text, stated, at] = [
  ref(q.entry.text ?? ''),
  ref(''),
  ref(q.entry.at ? toBeijingTime(q.entry.at).slice(0, 19) : ''),
]

const among = (...values: string[]) => values.map((value) => ({ value, label: t(`cases.value.${value}`) }))
const roles = computed(() => (words.value?.roles ?? []).map((r) => ({ value: r.name.en, label: heading(r.name) })))
const choices = computed<Record<string, { value: string; label: string }[]>>(() => ({
  level: (words.value?.levels ?? []).map((l) => ({ value: l.key, label: levelOf(l) })),
  colour: (words.value?.colours ?? []).map((c) => ({ value: c.en, label: heading(c) })),
  needs: [
    ...(view.tasks ?? []).filter((task) => !task.done).map((task) => ({ value: task.id, label: heading(task.do) })),
    ...(words.value?.events ?? []).map((e) => ({ value: e.en, label: heading(e) })),
  ],
  by: roles.value,
  to: roles.value,
  result: among('passed', 'failed'),
  outcome: among('false alarm', 'handed over', 'withdrawn'),
  finding: among('false', 'withheld'),
}))
const fields = computed(() =>
  [...(q.ask ?? []), ...(formValues.outcome === 'handed over' ? ['receiver'] : [])]
    .filter((name) => !['facts', 'class', 'text'].includes(name))
    .map((name) => ({ name: name.replace('?', ''), required: !name.endsWith('?') })),
)
const roleName = computed(
  () => term(words.value?.roles.find((r) => r.name.en === q.entry.by)?.name) || q.entry.by || q.about,
)
const typed = fields.value.filter(({ name }) => !choices.value[name]).map(({ name }) => toRef(formValues, name))
const unsent = keepUnsent([view.number, q.entry, q.ask], [text, stated, ...typed])

async function enter() {
  const when = at.value ? fromBeijing(at.value) : undefined
  const { by = q.entry.by, to, ...rest } = formValues
  const answers = Object.entries({ ...rest, until: formValues.until?.replace('T', ' '), at: corrects && when }).filter(
    ([, v]) => v,
  )
  const entry = {
    ...q.entry,
    said: Object.fromEntries(answers.map(([name, v]) => [name, String(v)])),
    text: text.value,
    stated: stated.value,
  }
  await caseDetails.enter({ ...entry, by, to: to ? [to] : q.entry.to, at: corrects ? undefined : when })
  unsent.sent()
}
</script>

<template>
  <SignDialog
    class="case-dialog"
    :title
    :verb="t(signs ? 'cases.sign' : q.form && !q.sign ? 'cases.send' : 'cases.enter')"
    :act="enter"
    @close="caseDetails.prompt = undefined"
  >
    <p class="second prose">{{ q.about || view.title }}</p>
    <p v-if="unsent.restored" class="note">{{ t('cases.draft_kept') }}</p>
    <Reach v-if="q.entry.what === 'notice sent'" :view />
    <Phones v-if="isStaff() && toCall" :roles="toCall" />
    <p v-if="['closed', 'dismissed'].includes(q.entry.what)" class="warn">{{ t('cases.final') }}</p>
    <label v-if="asks('text')" class="labelled">
      {{ t('cases.ask.text') }}
      <textarea v-model.trim="text" name="text" rows="3" maxlength="4000" required />
    </label>
    <Classes v-if="asks('class')" v-model="formValues.class" :classes="words?.classes" required />
    <Grading v-if="asks('facts') && words" :model-value="formValues" :words :number="view.number" />
    <div v-if="fields.length" :class="{ pair: fields.length > 1 }">
      <label v-for="{ name, required } in fields" :key="name" class="labelled">
        {{ translateValue('cases.ask', name) }}
        <select v-if="choices[name]" v-model="formValues[name]" :name :required>
          <option v-if="!required" :value="undefined">{{ t('word.none') }}</option>
          <option v-for="c in choices[name]" :key="c.value" :value="c.value">{{ c.label }}</option>
        </select>
        <input
          v-else
          v-model.trim="formValues[name]"
          :name
          :required
          :type="name === 'until' ? 'datetime-local' : 'text'"
          maxlength="200"
          autocomplete="off"
        />
      </label>
    </div>
    <label v-if="q.foreign || roleOpen" class="labelled">
      {{ roleOpen ? t('cases.ask.stated_if') : t('cases.ask.stated', { office: roleName }) }}
      <input v-model.trim="stated" name="stated" maxlength="100" :required="!roleOpen" />
      <span class="note">{{ t(q.sign ? 'cases.stated_unsigned' : 'cases.stated_help') }}</span>
    </label>
    <label v-if="!asks('text') && !asks('reason')" class="labelled">
      {{ t('cases.ask.remark') }}
      <input v-model.trim="text" name="text" maxlength="4000" autocomplete="off" />
    </label>
    <When
      v-if="!signs && !q.form && isStaff()"
      v-model="at"
      :label="t(corrects ? 'cases.when.right' : 'cases.when.title')"
    />
    <ErrorMessage :text="error" />
  </SignDialog>
</template>
