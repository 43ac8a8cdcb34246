<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { formatTime } from '../../words/format'
import { formatConditions, parseConditions } from '../alerts/exception'
import { policyLink, fetchPolicyContent, type Policy } from './policy'

/**
 * Lists the suppressions in force for the rule `sid`, issued by this site or a site above. A suppression silences the
 * rule's alerts for a source and a target address.
 */
const { sid } = defineProps<{ sid: number }>()
const { t } = useI18n()

/** Returns the value of name=value in a line of a suppression list, unless it is in a # comment. */
const valueIn = (line: string, name: string) => new RegExp(`^(?:[^#]* )?${name}="?([^\\s"]+)`).exec(line)?.[1] ?? ''

async function entriesOf(policy: Policy) {
  const lines = new TextDecoder().decode(await fetchPolicyContent(policy)).split('\n')
  return lines.flatMap((line) => {
    const until = valueIn(line, 'until')
    const hasExpired = Date.parse(until) < serverTime() // false without `until`
    if (valueIn(line, 'rule') !== String(sid) || hasExpired) return []
    const endpoints = `${valueIn(line, 'source') || '*'} → ${valueIn(line, 'target') || '*'}`
    return [
      { policy, site: valueIn(line, 'site'), until, endpoints, conditions: formatConditions(parseConditions(line)) },
    ]
  })
}
const { data: entries, error } = useLoad(async (o) => {
  const all = await unwrap(client.GET('/api/v1/policies', { ...o }))
  return (await Promise.all(all.filter((p) => p.kind === 'suppress').map(entriesOf))).flat()
})
</script>

<template>
  <ContentSection :title="t('rules.suppressions')">
    <ErrorMessage :text="error" />
    <p v-if="entries?.length === 0" class="second">{{ t('rules.no_suppressions') }}</p>
    <div v-for="(e, i) in entries" :key="i">
      <RouterLink class="plain" :to="policyLink(e.policy)">{{ e.endpoints }}</RouterLink>
      <p v-if="e.conditions">{{ t('false_alarm.except.only', { conditions: e.conditions }) }}</p>
      <p class="note">
        {{ nameOf(e.site) || t('policies.everywhere') }} ·
        {{ e.until ? t('rules.until', { at: formatTime(e.until) }) : t('rules.no_expiry') }}
      </p>
    </div>
  </ContentSection>
</template>
