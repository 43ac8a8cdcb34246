<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { describeIndicator, needsAction, type CampaignView } from './campaign'
import SparedList from './SparedList.vue'
import { client, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { allSites, nameOf } from '../../tree'
import { useBlockDoubts } from '../alerts/triage-actions'
import DurationSelect from '../orders/DurationSelect.vue'
import { hourNs } from '../orders/order'
import { toastWithNotices } from '../orders/wording'

/** Previews the blocks and indicators of a campaign, and orders them for this site and all below it. */
const { campaign } = defineProps<{ campaign: CampaignView }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const maxValues = 200

// The preview is not refreshed, so that nothing is added between reading and confirming it.
const indicators = campaign.indicators
const open = indicators.filter(needsAction)
const offered = open.slice(0, maxValues)
const groups = [
  { name: 'addresses', list: offered.filter((i) => i.kind === 'address') },
  { name: 'others', list: offered.filter((i) => i.kind !== 'address') },
].filter((group) => group.list.length)
const form = reactive({
  values: offered.map((i) => i.value),
  for_ns: 30 * 24 * hourNs,
  reason: t('campaign.block.default_reason'),
})

const codes = computed(() => allSites().map((s) => s.site))
const describeDoubts = useBlockDoubts()
const doubt = computed(() => describeDoubts(codes.value))

async function submit() {
  const params = { path: { id: campaign.id } }
  const {
    orders,
    issued,
    notices = [],
  } = await unwrap(client.POST('/api/v1/compromised/campaigns/{id}/block', { params, body: form }))
  toastWithNotices(t('campaign.block.done', { blocks: orders.length, issued: issued.length }), notices)
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    class="block-dialog"
    :title="t('campaign.block.title')"
    :confirm-label="t('campaign.block.confirm')"
    :error
    :ready="!busy && form.values.length > 0"
    @confirmed="run(submit)"
    @cancel="emit('close')"
  >
    <p v-if="codes[0]" class="second">{{ t('campaign.block.scope', { site: nameOf(codes[0]), n: codes.length }) }}</p>
    <div
      v-for="{ name, list } in groups"
      :key="name"
      :class="name"
      role="group"
      :aria-label="t(`campaign.block.${name}`)"
    >
      <b>{{ t(`campaign.block.${name}`) }}</b>
      <label v-for="indicator in list" :key="indicator.value" class="choice">
        <input v-model="form.values" type="checkbox" :value="indicator.value" />
        <span class="texts">
          <span translate="no">{{ indicator.value }}</span>
          <span class="note">{{ describeIndicator(indicator) }}</span>
        </span>
      </label>
    </div>
    <p v-if="open.length > maxValues" class="warn">{{ t('campaign.block.limit', { n: maxValues }) }}</p>
    <SparedList :indicators />
    <div class="terms">
      <DurationSelect v-model="form.for_ns" :label="t('orders.field.duration')" />
      <label class="labelled">
        {{ t('campaign.block.reason') }}
        <input v-model.trim="form.reason" name="reason" maxlength="500" autocomplete="off" required />
      </label>
    </div>
    <p v-if="doubt" class="warn">{{ doubt }}</p>
  </ConfirmDialog>
</template>

<style scoped>
dialog.block-dialog {
  width: 600px;
}
.choice {
  display: flex;
  align-items: flex-start;
  gap: 8px;
  padding-top: 6px;
}
.choice input {
  flex: none;
  margin-top: 2px;
}
.texts {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  column-gap: 8px;
  overflow-wrap: anywhere;
}
.terms {
  display: grid;
  grid-template-columns: 100px minmax(0, 1fr);
  gap: 12px;
}
</style>
