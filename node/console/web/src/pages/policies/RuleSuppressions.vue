<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { formatTime } from '../../words/format'
import { policyLink, fetchPolicyContent, type Policy } from './policy'

/** Where a rule raises no alert: the suppressions of this site and those above that name it. */
const { sid } = defineProps<{ sid: number }>()
const { t } = useI18n()

async function entriesOf(policy: Policy) {
  const lines = new TextDecoder().decode(await fetchPolicyContent(policy)).split('\n')
  return lines.flatMap((line) => {
    /** Returns the value of name=value in the line, unless it is in a comment. */
    const value = (name: string) => new RegExp(`^(?:[^#]* )?${name}="?([^\\s"]+)`).exec(line)?.[1] ?? ''
    const isInForce = value('rule') === String(sid) && !(Date.parse(value('until')) < serverTime())
    return isInForce
      ? [
          {
            policy,
            site: value('site'),
            until: value('until'),
            ends: `${value('source') || '*'} → ${value('target') || '*'}`,
          },
        ]
      : []
  })
}
const { data: entries, error } = useLoad(async (o) => {
  const all = await unwrap(client.GET('/api/v1/policies', { ...o }))
  return (await Promise.all(all.filter((p) => p.kind === 'suppress').map(entriesOf))).flat()
})
</script>

<template>
  <ContentSection :title="t('rules.silenced')">
    <ErrorMessage :text="error" />
    <p v-if="entries?.length === 0" class="second">{{ t('rules.not_silenced') }}</p>
    <div v-for="(e, i) in entries" :key="i">
      <RouterLink class="plain" :to="policyLink(e.policy)">{{ e.ends }}</RouterLink>
      <p class="note">
        {{ nameOf(e.site) || t('policies.everywhere') }} ·
        {{ e.until ? t('rules.until', { at: formatTime(e.until) }) : t('rules.for_ever') }}
      </p>
    </div>
  </ContentSection>
</template>
