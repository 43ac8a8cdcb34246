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

type Rules = Schemas['NotifyRules']

/**
 * Edits the notification rules: which delivery methods are used for each kind of message, and the timings. The API
 * calls a delivery method, such as SMS or mail, a "way". `present` lists the ways for which the site has a channel.
 */
const { present } = defineProps<{ present: string[] }>()
const { t } = useI18n()
const { data: rules, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/notify/rules', o)))
const { run, error: actionError } = useAction()
const editing = ref(false)
const messageKinds = ['alert', 'clock', 'incident', 'warning', 'ticket', 'report', 'duty'] // a clock is a deadline
const numberFields = [
  'wait_minutes', // the time to confirm an urgent message before the next person is called
  'patience_minutes', // the same for any other message
  'climb_minutes', // the time that each tier below has to claim a critical alert before this site is called
  'cap', // the number of alerts of one level that are sent individually in ten minutes
] as const
const quietHourFields = ['quiet_from', 'quiet_until'] as const
const requiredFields = (type: Field['type'], names: readonly string[]): Field[] =>
  names.map((name) => ({ name, type, required: true }))
const fields = [
  ...requiredFields('number', numberFields),
  ...requiredFields('time', quietHourFields),
  { name: 'console', wide: true }, // the address with which links in messages begin
  ...requiredFields('long', ['zh', 'en']), // the message template in each language
]

const putRules = (body: Rules) => unwrap(client.PUT('/api/v1/notify/rules', { body }))
const save = ({ zh, en, ...rest }: Rules & Rules['template']) => putRules({ ...rest, template: { zh, en } })
const isEnabled = (kind: string, way: string) => rules.value?.ways[kind]?.includes(way) ?? false

/** Reports whether a kind of message has no usable channel, so that it reaches only the console's inbox. */
const isInboxOnly = (kind: string) => !present.some((way) => isEnabled(kind, way))

async function toggle(kind: string, way: string) {
  const enabledWays = channelKinds.filter((w) => (w === way ? !isEnabled(kind, w) : isEnabled(kind, w)))
  await putRules({ ...rules.value!, ways: { ...rules.value!.ways, [kind]: enabledWays } }).finally(reload)
  toast(t('editing.saved'))
}
</script>

<template>
  <ContentSection :title="t('channels.routing')" :note="t('channels.routing_help')">
    <ErrorMessage :text="error || actionError" />
    <table v-if="rules" class="ways">
      <thead>
        <tr>
          <th>{{ t('deliveries.column.subject') }}</th>
          <!-- The way "page" is the console's inbox, which receives every message. -->
          <th>{{ t('channels.type.page') }}</th>
          <th v-for="way in channelKinds" :key="way">
            {{ t(`channels.type.${way}`) }} {{ present.includes(way) ? '' : t('channels.not_configured') }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="kind in messageKinds" :key="kind">
          <td>
            {{ t(`deliveries.kind.${kind}`) }}
            <span v-if="isInboxOnly(kind)" class="note warn">{{ t('channels.inbox_only') }}</span>
          </td>
          <td class="second">{{ t('channels.always') }}</td>
          <td v-for="way in channelKinds" :key="way">
            <input
              type="checkbox"
              :class="{ absent: !present.includes(way) }"
              :checked="isEnabled(kind, way)"
              :aria-label="`${t(`deliveries.kind.${kind}`)} ${t(`channels.type.${way}`)}`"
              @click.prevent="run(() => toggle(kind, way))"
            />
          </td>
        </tr>
      </tbody>
    </table>
  </ContentSection>
  <ContentSection v-if="rules" :title="t('channels.rules_title')">
    <template #end>
      <button class="button small" @click="editing = true">{{ t('channels.edit_rules') }}</button>
    </template>
    <ul>
      <li v-for="name in [...numberFields, ...quietHourFields]" :key="name">
        <b class="page-title">{{ rules[name] }}</b>
        <p class="note">{{ t(`channels.rule.${name}`) }}</p>
      </li>
    </ul>
    <EditDialog
      v-if="editing"
      :title="t('channels.rules_title')"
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
