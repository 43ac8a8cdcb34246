<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { contains, isMe, title, wayUp, who, type Decision, type Group, type Person, type Verb } from './group'
import { client, take } from '../../api/client'
import { useLoad } from '../../load'
import Ask from '../../parts/Ask.vue'
import { nameOf, tree } from '../../tree'
import { some } from '../../words/say'

/** Asks for what a decision needs: a reason, a note, whom to hand to. */
const { verb, groups } = defineProps<{ verb: Verb; groups: Group[]; wrong: string }>()
const emit = defineEmits<{ answer: [Omit<Decision, 'groups'>]; cancel: [] }>()
const { t } = useI18n()
const text = ref('')
const suppress = ref<Decision['suppress'] | ''>('')
const days = ref(30)
const to = ref<Person>()

const colleagues = useLoad(async (o) => (verb === 'hand' ? take(client.GET('/api/v1/triage/people', o)) : []))
const receivers = computed(() => {
  const sites = [...wayUp(groups[0]!.origin), tree.root?.parent ?? ''].filter((site) => site && groups.every((g) => contains(site, g.origin)))
  return [...(colleagues.data.value ?? []), ...sites.map((site) => ({ site }))].filter((p) => !isMe(p))
})
const places = computed(() => some([...new Set(groups.map((g) => nameOf(g.origin)))]))

/** A suppression goes by the packets' source and target, and either may be the victim: so it names them. */
function ends(kept: string) {
  const [g, second] = groups
  const list = second || !kept ? [] : [kept !== 'target' && g?.source, kept !== 'source' && g?.target].filter(Boolean)
  return list.length ? ` (${list.join(' → ')})` : ''
}
function answer() {
  emit('answer', { verb, text: text.value, to: to.value, ...(suppress.value && { suppress: suppress.value, hours: days.value * 24 }) })
}
function enter(e: KeyboardEvent) {
  if (e.isComposing) return
  e.preventDefault()
  const field = e.target as HTMLTextAreaElement
  field.form?.requestSubmit()
}
</script>

<template>
  <Ask :title="t(`alerts.ask.${verb}`)" :verb="t(`alerts.verb.${verb}`)" :wrong="wrong || colleagues.wrong.value" @yes="answer" @no="emit('cancel')">
    <p class="second clip">{{ groups.length > 1 ? t('alerts.selected', { n: groups.length }) : title(groups[0]!) }}</p>
    <label v-if="verb === 'hand'" class="labelled">
      {{ t('alerts.ask.to') }}
      <select v-model="to" required>
        <option v-for="p in receivers" :key="JSON.stringify(p)" :value="p">{{ who(p) }}</option>
      </select>
    </label>
    <label class="labelled">
      {{ t(`alerts.ask.${verb}_text`) }}
      <textarea v-model.trim="text" rows="3" maxlength="1000" :required="verb !== 'hand'" @keydown.enter.exact="enter" />
    </label>
    <label v-if="verb === 'false'" class="labelled">
      {{ t('alerts.suppress.title') }}
      <select v-model="suppress">
        <option v-for="s in ['', 'pair', 'source', 'target']" :key="s" :value="s">{{ t(`alerts.suppress.${s || 'none'}`) }}{{ ends(s) }}</option>
      </select>
    </label>
    <label v-if="suppress" class="labelled">
      {{ t('alerts.suppress.days') }}
      <input v-model="days" type="number" min="1" max="90" required />
      <span class="note">{{ t('alerts.suppress.then', { places }) }}</span>
    </label>
  </Ask>
</template>
