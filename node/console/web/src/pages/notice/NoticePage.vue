<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import ActPanel from './ActPanel.vue'
import VulnerabilityList from './VulnerabilityList.vue'
import { act, summarizeSites, type ActRequest } from './notice'
import ReplyPanel from './ReplyPanel.vue'
import SiteResults from './SiteResults.vue'
import ValueList from './ValueList.vue'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { isPhone } from '../../frame/phone'
import { useAction, useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import PageHeader from '../../parts/PageHeader.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { translateServerText } from '../../words/server-text'
import { formatDateTime } from '../../words/time'
import { downloadCaseFile } from '../cases/case-files'
import LoadStatus from '../compromised/LoadStatus.vue'
import PageLayout from '../compromised/PageLayout.vue'
import OutcomeLabel from '../orders/OutcomeLabel.vue'

/** The record of a notice: what each site has found and done, and the reply. */
const { number } = defineProps<{ number: string }>()
const { t } = useI18n()
const { run, error } = useAction()
const {
  data: notice,
  rawError,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/received-notices/{number}', { ...o, params: { path: { number } } })), {
  every: 3000,
  watch: () => number,
})

const isRepeating = ref(false)
const isDeciding = computed(() => !!notice.value && !notice.value.closed && (!notice.value.act || isRepeating.value))
const ticked = ref<string[]>([])
watch(
  () => number,
  () => {
    notice.value = undefined
    isRepeating.value = false
  },
)
// A refresh must not undo the ticks that the user is setting.
watch([notice, isDeciding], ([fresh], [old]) => {
  if (!old || !isDeciding.value) ticked.value = fresh?.values.filter((v) => v.ticked).map((v) => v.value) ?? []
})
const watched = computed(() => notice.value?.values.filter((v) => v.ticked && v.watched).length ?? 0)

const answer = computed(() => {
  const { act: latest, sites = [] } = notice.value ?? {}
  if (!latest) return t('notice.untouched')
  if (latest.searching) return t('notice.searching')
  return sites.length ? summarizeSites(sites) : t('notice.nothing_searched')
})

async function submit(request: ActRequest) {
  await act(number, request)
  await reload()
  isRepeating.value = false
}
</script>

<template>
  <PageLayout :side="t('notice.reply.title')">
    <template #header>
      <PageHeader
        :title="notice?.title ?? t('notice.name')"
        :verbatim="!!notice"
        :crumbs="[{ text: t('notice.all'), to: '/warnings' }, { text: number }]"
      >
        <template v-if="notice?.closed" #tags>
          <span class="tag">{{ t('notice.close.done') }}</span>
        </template>
        <template v-if="notice">
          <span class="answer">{{ answer }}</span>
          <span v-if="isPhone && notice.reply?.outdated" class="answer warn">{{ t('notice.reply.outdated') }}</span>
          <span v-if="notice.warning" class="warn">{{ translateServerText(notice.warning) }}</span>
        </template>
        <template v-if="notice" #end>
          <button class="button" @click="run(() => downloadCaseFile(number, notice!.text_sm3))">
            {{ t('notice.text') }}
          </button>
          <button
            v-if="notice.act && !notice.closed && hasRight('triage')"
            class="button"
            @click="isRepeating = !isRepeating"
          >
            {{ t(isRepeating ? 'word.cancel' : 'notice.act.repeat') }}
          </button>
        </template>
      </PageHeader>
      <LoadStatus :loaded="!!notice" :error="rawError" />
      <ErrorMessage :text="error" />
    </template>
    <template v-if="notice">
      <SiteResults v-if="notice.sites.length && !isDeciding" :notice />
      <VulnerabilityList :vulnerabilities="notice.vulnerabilities" />
      <ValueList v-model="ticked" :values="notice.values" :readonly="!isDeciding" />
    </template>
    <template v-if="notice" #side>
      <ActPanel v-if="isDeciding" :preview="notice" :ticked :earlier="notice.act" :submit />
      <template v-else-if="notice.act">
        <ReplyPanel :notice @changed="reload" />
        <SideSection class="notice-measures" :title="t('notice.measures')">
          <p v-for="order in notice.orders" :key="order.id" class="spread">
            <RouterLink :to="{ path: '/incidents/linkage', query: { order: `block//${order.id}` } }">
              {{ order.targets ? t('notice.order', { n: order.targets }) : t('notice.old_order') }}
            </RouterLink>
            <OutcomeLabel action="block" :outcome="order.outcome" />
          </p>
          <p v-if="notice.act.block_error" class="warn">
            {{ t('notice.not_blocked', { why: translateServerText(notice.act.block_error) }) }}
          </p>
          <p v-else-if="!notice.orders && notice.act.carried_out" class="second">{{ t('notice.no_order') }}</p>
          <p v-if="!notice.act.carried_out" class="warn">{{ t('notice.act.running') }}</p>
          <p>{{ watched ? t('notice.watched', { n: watched }) : t('notice.unwatched') }}</p>
          <p v-if="notice.act.watch_error" class="warn">{{ translateServerText(notice.act.watch_error) }}</p>
          <p v-if="!notice.closed && notice.sites.length" class="note">
            {{ t('notice.followed', { time: formatDateTime(notice.act.followed_until) }) }}
          </p>
        </SideSection>
        <SideSection v-if="notice.issuer || notice.document_number" :title="t('notice.from')">
          <p translate="no">{{ joinParts(notice.issuer, notice.document_number) }}</p>
        </SideSection>
      </template>
    </template>
  </PageLayout>
</template>

<style scoped>
.answer {
  display: block;
}
</style>
