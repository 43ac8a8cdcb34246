<script setup lang="ts">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import ActivityFacts from './ActivityFacts.vue'
import PageLayout from './PageLayout.vue'
import LoadStatus from './LoadStatus.vue'
import StorySteps from './StorySteps.vue'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import PageHeader from '../../parts/PageHeader.vue'
import { siteOnly } from '../../scope'
import { placeOf, tree } from '../../tree'
import { useParam } from '../../url-state'
import { localizedWording } from '../../words/wording'

/**
 * Shows the suspicious activity of one user account in the last seven days. The response has a `summary` and a timeline
 * of `steps`. `account.proves` is the strongest evidence among the account's alerts: suspicious or conclusive.
 */
const { t } = useI18n()
const name = useParam('name')
const site = useParam('site')
const query = () => ({ name: name.value, site: site.value || undefined })
const { data: story, rawError } = useLoad(
  (o) => unwrap(client.GET('/api/v1/compromised/account', { ...o, params: { query: query() } })),
  { every: 15_000, watch: query },
)
watch([name, site], () => (story.value = undefined))

/**
 * Links to a search of the logs for the account. Logs spell the domain of DOMAIN\user in many ways, so the search is
 * for the user name alone. In the query language, i(...) ignores case.
 */
const logsLink = computed(() => {
  const user = name.value.split('\\').at(-1)
  // If this site has sites below it, limit the search to the account's site, without that site's subtree.
  const scope = tree.root?.children.length && site.value ? siteOnly(site.value) : undefined
  return { path: '/search', query: { scope, in: 'logs', span: '7d', q: `i(${JSON.stringify(user)})` } }
})
</script>

<template>
  <PageLayout :side="t('compromised.column.victims')">
    <template #header>
      <!-- `verbatim` keeps the browser from translating the account's name. -->
      <PageHeader
        :title="name"
        :crumbs="[{ text: t('compromised.tab.accounts'), to: '/compromised/accounts' }]"
        verbatim
      >
        <template v-if="story && tree.root?.children.length" #tags>
          <span class="tag">{{ placeOf(story.account.site) }}</span>
        </template>
        {{ story && localizedWording(story.summary) }}
        <b v-if="story?.account.proves === 'conclusive'" class="bad">{{ t('compromised.accounts.change_password') }}</b>
        <template #end>
          <RouterLink class="button" :to="logsLink">{{ t('compromised.accounts.search_logs') }}</RouterLink>
        </template>
      </PageHeader>
      <LoadStatus :loaded="!!story" :error="rawError" :missing="t('compromised.missing.account')" />
    </template>
    <StorySteps v-if="story" :timeline="story" />
    <template v-if="story" #side><ActivityFacts :activity="story.account" :steps="story.steps" /></template>
  </PageLayout>
</template>
