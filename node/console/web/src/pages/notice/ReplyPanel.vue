<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { summarizeSites, type NoticeView } from './notice'
import { client, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import SideSection from '../../parts/SideSection.vue'
import SignDialog from '../../parts/SignDialog.vue'
import { formatDateTime } from '../../words/time'
import { localizedWording } from '../../words/wording'

/** The reply to a notice: its draft, its signature, and the closing of the record. */
const { notice } = defineProps<{ notice: NoticeView }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const dialog = ref<'sign' | 'close'>()
const addressee = ref(notice.reply?.to ?? notice.issuer ?? '')
const openPoints = computed(() => notice.open_points ?? [])
/** What the reply itself names as not done. */
const statedPoints = computed(() => openPoints.value.filter((point) => point.id !== 'reply'))
const needsSignature = computed(() => !notice.reply || !!notice.reply.outdated)

const buildParams = () => ({ path: { number: notice.number } })
const buildLink = (draft: boolean) =>
  `/api/v1/received-notices/${encodeURIComponent(notice.number)}/reply?draft=${draft}`

async function sign() {
  const body = { to: addressee.value, findings: notice.findings }
  await unwrap(client.POST('/api/v1/received-notices/{number}/reply', { params: buildParams(), body }))
  emit('changed')
}
async function close() {
  await unwrap(client.POST('/api/v1/cases/{number}/events', { params: buildParams(), body: { what: 'closed' } }))
  dialog.value = undefined
  emit('changed')
}
</script>

<template>
  <SideSection class="notice-reply" :title="t('notice.reply.title')">
    <p v-if="notice.due">{{ t('notice.due', { time: formatDateTime(notice.due) }) }}</p>
    <p v-if="notice.reply">
      {{ t('notice.reply.signed') }}
      <span class="note" translate="no">{{ notice.reply.signer }}</span>
    </p>
    <p v-else class="second">{{ t('notice.reply.help') }}</p>
    <p v-if="notice.reply?.outdated" class="warn">{{ t('notice.reply.outdated') }}</p>
    <p class="inline buttons">
      <a v-if="notice.reply" class="button" :class="{ main: !notice.reply.outdated }" :href="buildLink(false)" download>
        {{ t('notice.reply.download') }}
      </a>
      <button v-if="!notice.final" class="button" :class="{ main: needsSignature }" @click="dialog = 'sign'">
        {{ t(notice.reply ? 'notice.reply.sign_again' : 'notice.reply.sign') }}…
      </button>
      <a v-if="needsSignature" class="button" :href="buildLink(true)" download>{{ t('notice.reply.draft') }}</a>
      <button v-if="!notice.closed" class="button" @click="dialog = 'close'">{{ t('notice.close.action') }}…</button>
    </p>
    <SignDialog
      v-if="dialog === 'sign'"
      :title="t('notice.reply.sign')"
      :confirm-label="t('notice.reply.confirm')"
      :submit="sign"
      @close="dialog = undefined"
    >
      <p v-if="notice.sites.length">{{ summarizeSites(notice.sites) }}</p>
      <div v-if="statedPoints.length">
        <p class="warn">{{ t('notice.reply.incomplete') }}</p>
        <p v-for="point in statedPoints" :key="point.id" class="second">{{ localizedWording(point.text) }}</p>
      </div>
      <label class="labelled">
        {{ t('notice.reply.to') }}
        <input v-model.trim="addressee" name="to" maxlength="100" autocomplete="off" />
      </label>
    </SignDialog>
    <ConfirmDialog
      v-if="dialog === 'close'"
      :title="t('notice.close.title')"
      :consequences="[t('notice.close.ends'), t('notice.close.stays')]"
      :confirm-label="t('notice.close.action')"
      :ready="!busy"
      :error
      @confirmed="run(close)"
      @cancel="dialog = undefined"
    >
      <div v-if="openPoints.length" class="open-points">
        <p class="warn">{{ t('notice.close.open') }}</p>
        <p v-for="point in openPoints" :key="point.id">{{ localizedWording(point.text) }}</p>
      </div>
    </ConfirmDialog>
  </SideSection>
</template>

<style scoped>
.buttons {
  display: flex;
  flex-wrap: wrap;
  margin-top: 8px;
}
</style>
