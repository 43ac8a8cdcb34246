<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import EditDialog, { type Field } from './EditDialog.vue'
import { channelKinds } from './dispatch'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'

/** The matrix of message kinds and delivery methods, and the timings. `present` lists the methods for which the site has a channel. */
type Rules = Schemas['NotifyRules']
defineProps<{ present: string[] }>()
const { t } = useI18n()
const { data: rules, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/notify/rules', o)))
const { run, error: actionError } = useAction()
const editing = ref(false)
const kinds = ['alert', 'clock', 'incident', 'warning', 'ticket', 'report', 'duty']
const numbers = ['wait_minutes', 'patience_minutes', 'climb_minutes', 'cap'] as const
const hours = ['quiet_from', 'quiet_until'] as const
const requiredFields = (type: Field['type'], names: readonly string[]): Field[] =>
  names.map((name) => ({ name, type, required: true }))
const fields = [
  ...requiredFields('number', numbers),
  ...requiredFields('time', hours),
  { name: 'console', wide: true },
  ...requiredFields('long', ['zh', 'en']),
]

const put = (body: Rules) => unwrap(client.PUT('/api/v1/notify/rules', { body }))
const save = ({ zh, en, ...rest }: Rules & Rules['template']) => put({ ...rest, template: { zh, en } })
const uses = (kind: string, way: string) => rules.value?.ways[kind]?.includes(way) ?? false

async function toggle(kind: string, way: string) {
  const enabledWays = channelKinds.filter((w) => (w === way ? !uses(kind, w) : uses(kind, w)))
  await put({ ...rules.value!, ways: { ...rules.value!.ways, [kind]: enabledWays } }).finally(reload)
  toast(t('office.saved'))
}
</script>

<template>
  <ContentSection :title="t('channels.ways')" :note="t('channels.two')">
    <ErrorMessage :text="error || actionError" />
    <table v-if="rules" class="ways">
      <thead>
        <tr>
          <th>{{ t('notices.column.what') }}</th>
          <th>{{ t('channels.way.page') }}</th>
          <th v-for="way in channelKinds" :key="way">
            {{ t(`channels.way.${way}`) }} {{ present.includes(way) ? '' : t('channels.absent') }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="kind in kinds" :key="kind">
          <td>
            {{ t(`notices.kind.${kind}`) }}
            <span v-if="!present.some((way) => uses(kind, way))" class="note warn">{{ t('channels.lonely') }}</span>
          </td>
          <td class="second">{{ t('channels.always') }}</td>
          <td v-for="way in channelKinds" :key="way">
            <input
              type="checkbox"
              :class="{ absent: !present.includes(way) }"
              :checked="uses(kind, way)"
              :aria-label="`${t(`notices.kind.${kind}`)} ${t(`channels.way.${way}`)}`"
              @click.prevent="run(() => toggle(kind, way))"
            />
          </td>
        </tr>
      </tbody>
    </table>
  </ContentSection>
  <ContentSection v-if="rules" :title="t('channels.times')">
    <template #end>
      <button class="button small" @click="editing = true">{{ t('channels.edit_rules') }}</button>
    </template>
    <ul>
      <li v-for="name in [...numbers, ...hours]" :key="name">
        <b class="page-title">{{ rules[name] }}</b>
        <p class="note">{{ t(`channels.rule.${name}`) }}</p>
      </li>
    </ul>
    <EditDialog
      v-if="editing"
      :title="t('channels.times')"
      label-group="channels.rule"
      :value="{ ...rules, ...rules.template }"
      :fields="fields"
      :save="save"
      @done="reload"
      @close="editing = false"
    >
      <code class="second">{site} {title} {body} {time} {link}</code>
    </EditDialog>
  </ContentSection>
</template>

<style scoped>
.ways {
  table-layout: fixed;
}
.ways th:first-child {
  width: 240px;
}
.ways input {
  display: block;
}
.ways .absent {
  accent-color: var(--ink3);
}
ul {
  display: grid;
  grid-template-columns: repeat(6, 1fr);
  gap: 20px;
}
</style>
