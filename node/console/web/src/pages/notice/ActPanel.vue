<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ActRequest, NoticePreview } from './notice'
import type { Schemas } from '../../api/client'
import { blockingStep } from '../../blocking'
import { useAction } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { allSites } from '../../tree'
import { translateServerText } from '../../words/server-text'
import { useBlockDoubts } from '../alerts/triage-actions'
import DurationSelect from '../orders/DurationSelect.vue'
import { hourNs } from '../orders/order'

/** Says what the one act on a notice will do with the ticked values, and carries it out. */
const { preview, ticked, earlier, submit } = defineProps<{
  preview: NoticePreview
  ticked: string[]
  earlier?: Schemas['NoticeAct']
  submit: (request: ActRequest) => Promise<unknown>
}>()
const { t } = useI18n()
const { run, busy, error } = useAction()

/** 0 searches all that is kept. */
const days = ref(earlier?.days ?? 0)
const dayChoices = [...new Set([0, 7, 30, 90, 180, days.value])].sort((a, b) => a - b)
const shouldBlock = ref(!earlier || !!earlier.block_until)
const shouldWatch = ref(!earlier || !!earlier.watch)
const duration = ref(30 * 24 * hourNs)

const values = computed(() => preview.values.filter((v) => ticked.includes(v.value)))
const searched = computed(() => values.value.filter((v) => v.searchable).length)
const watched = computed(() => values.value.filter((v) => v.watchable).length)
const blocked = computed(() => new Set(values.value.flatMap((v) => v.blocks ?? [])).size)
const codes = computed(() => allSites().map((s) => s.site))
const describeDoubts = useBlockDoubts()
const doubt = computed(() => describeDoubts(codes.value))
const maxNoticesShown = 5
const blockNotices = computed(() => preview.block_notices ?? [])
const obstacle = computed(() => {
  if (!hasRight('triage') || !hasRight('cases')) return t('notice.act.no_right')
  return ticked.length || preview.vulnerabilities?.length ? '' : t('notice.act.no_tick')
})

const draftRequest = (): ActRequest => ({
  values: ticked,
  days: days.value,
  block_for_ns: shouldBlock.value && blocked.value ? duration.value : undefined,
  watch: shouldWatch.value && watched.value > 0,
})
</script>

<template>
  <SideSection class="notice-act" :title="t('notice.act.title')">
    <form @submit.prevent="run(() => submit(draftRequest()))">
      <p>{{ t('notice.act.search', { n: searched, sites: codes.length }) }}</p>
      <label class="labelled">
        {{ t('notice.act.days') }}
        <select v-model="days" name="days">
          <option v-for="n in dayChoices" :key="n" :value="n">
            {{ n ? t('notice.act.last_days', { n }) : t('notice.all_kept') }}
          </option>
        </select>
      </label>
      <label class="inline">
        <input v-model="shouldBlock" type="checkbox" name="block" />
        {{ t('notice.act.block', { n: blocked }) }}
      </label>
      <template v-if="shouldBlock && blocked">
        <DurationSelect v-model="duration" :label="t('orders.field.duration')" />
        <p v-if="preview.block_refusal" class="warn">
          {{ t('notice.not_blocked', { why: translateServerText(preview.block_refusal) }) }}
          <RouterLink v-if="hasRight('system')" :to="blockingStep">{{ t('notice.act.choose_method') }}</RouterLink>
        </p>
        <p v-else-if="doubt" class="note warn">{{ doubt }}</p>
        <p v-for="line in blockNotices.slice(0, maxNoticesShown)" :key="line" class="note warn">
          {{ translateServerText(line) }}
        </p>
        <p v-if="blockNotices.length > maxNoticesShown" class="note warn">
          {{ t('notice.act.more_notices', { n: blockNotices.length - maxNoticesShown }) }}
        </p>
      </template>
      <label class="inline">
        <input v-model="shouldWatch" type="checkbox" name="watch" />
        {{ t('notice.act.watch', { n: watched }) }}
      </label>
      <p v-if="earlier" class="note">{{ t('notice.act.stays') }}</p>
      <p v-if="obstacle" class="note warn">{{ obstacle }}</p>
      <ErrorMessage :text="error" />
      <button class="button main" :disabled="busy || !!obstacle">
        {{ t(busy ? 'notice.act.running' : 'notice.act.confirm') }}
      </button>
    </form>
  </SideSection>
</template>

<style scoped>
.notice-act {
  position: sticky;
  top: 0;
}
form {
  display: grid;
  gap: 10px;
}
.main {
  justify-content: center;
}
</style>
