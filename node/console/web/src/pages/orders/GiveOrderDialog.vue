<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import DurationSelect from './DurationSelect.vue'
import { defaultDurationNs, type Order, type OrderProposal } from './order'
import { giveOrder, needsConfirmation } from './requests'
import SitesField from './SitesField.vue'
import { toastWithNotices } from './wording'
import { blockingStep, checkBlockingSetup, isOwnSite, loadBlockingSetting } from '../../blocking'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { siteOnly } from '../../scope'
import { hasRight } from '../../session'
import { allSites, siteOf, tree } from '../../tree'
import { useScope } from '../../url-state'
import { formatDuration } from '../../words/time'
import { useBlockDoubts } from '../alerts/triage-actions'

/**
 * Blocks an address or isolates a host. Without a proposal, the user also chooses the action and the target. `changed`
 * reloads the page's data. It is no event, because an undo calls it after the dialog has closed.
 */
const { proposal, changed } = defineProps<{ proposal?: OrderProposal; changed: () => unknown }>()
const emit = defineEmits<{ given: [Order]; close: [] }>()
const { t, locale } = useI18n()
const route = useRoute()
const { run, busy, error } = useAction()
const selection = useScope()

function proposeSites(action: OrderProposal['action']) {
  const site = selection.site.value ?? tree.root
  if (!site) return []
  const includesBelow = action === 'block' && site.children.length && !selection.alone.value
  return [includesBelow ? site.site : siteOnly(site.site)]
}
const form = reactive({
  action: proposal?.action ?? 'block',
  target: proposal?.target ?? '',
  sites: proposal?.sites ?? proposeSites(proposal?.action ?? 'block'),
  for_ns: defaultDurationNs,
  reason: proposal?.reason ?? '',
})
watch(
  () => form.action,
  (action) => (form.sites = proposeSites(action)),
)
const label = computed(() => `${t(`orders.action.${form.action}`)} ${form.target}`)

const listCodes = (scope: string) =>
  scope.endsWith('!') ? [scope.slice(0, -1)] : allSites(siteOf(scope) ?? null).map((s) => s.site)
const siteCodes = computed(() => form.sites.flatMap(listCodes))
const describeDoubts = useBlockDoubts()
const doubt = computed(() => describeDoubts(siteCodes.value))
const { data: setting } = useLoad(loadBlockingSetting)
const lacksMethod = computed(() => setting.value?.method === 'unset' && siteCodes.value.some(isOwnSite))

/** The node's warning that the order may cut off more than is meant. A confirmation holds for one target and scope. */
const conflict = ref('')
const isConfirmed = ref(false)
watch([() => form.target, () => form.sites], () => {
  conflict.value = ''
  isConfirmed.value = false
})

async function submit() {
  // A host's agent can isolate it before a method is chosen.
  const mayUseAgent = form.action === 'isolate' && lacksMethod.value
  if (!mayUseAgent && !(await checkBlockingSetup(siteCodes.value, [form.target]))) return emit('close')
  try {
    const { orders, notices, undo } = await giveOrder({ ...form, confirm: isConfirmed.value })
    const text = t(`orders.given.${form.action}`, { target: form.target, duration: formatDuration(form.for_ns / 1e6) })
    toastWithNotices(text, notices, undo && (() => undo().finally(changed)))
    changed()
    emit('given', orders[0]!)
    emit('close')
  } catch (e) {
    if (!needsConfirmation(e) || isConfirmed.value) throw e
    // The problem's hint is left out, because it names a flag of the command line.
    conflict.value = (locale.value === 'zh' && e.zh?.detail) || e.message
  }
}
</script>

<template>
  <ConfirmDialog
    :title="proposal ? t(`orders.ask.${form.action}`, { target: proposal.name || form.target }) : t('orders.give')"
    :confirm-label="proposal ? label : t('orders.give')"
    :error
    :ready="!busy && (!conflict || isConfirmed)"
    :danger="form.action === 'isolate' || !!conflict"
    @confirmed="run(submit)"
    @cancel="emit('close')"
  >
    <template v-if="!proposal">
      <label class="labelled">
        {{ t('orders.field.action') }}
        <select v-model="form.action" name="action">
          <option value="block">{{ t('orders.action.block') }}</option>
          <option value="isolate">{{ t('orders.action.isolate') }}</option>
        </select>
      </label>
      <label class="labelled">
        {{ t(`orders.field.target.${form.action}`) }}
        <input v-model.trim="form.target" name="target" maxlength="256" autocomplete="off" :readonly="busy" required />
      </label>
    </template>
    <p class="second">{{ t(`orders.effect.${form.action}`) }}</p>
    <p v-if="proposal?.warning" class="warn">{{ proposal.warning }}</p>
    <SitesField
      v-if="tree.root?.children.length && proposal?.action !== 'isolate'"
      v-model="form.sites"
      :single="form.action === 'isolate'"
    />
    <DurationSelect v-model="form.for_ns" :label="t('orders.field.duration')" />
    <label class="labelled">
      {{ t('orders.field.reason') }}
      <input v-model.trim="form.reason" name="reason" maxlength="500" autocomplete="off" required />
    </label>
    <p v-if="doubt" class="warn">{{ doubt }}</p>
    <p v-if="lacksMethod && hasRight('system')">
      <RouterLink :to="{ ...blockingStep, query: { back: route.fullPath } }">{{ t('blocking.set_up') }}</RouterLink>
    </p>
    <template v-if="conflict">
      <p class="bad conflict" role="alert">{{ conflict }}</p>
      <label class="inline bad">
        <input v-model="isConfirmed" name="confirm" type="checkbox" />
        {{ t(`block_impact.confirm.${form.action}`) }}
      </label>
    </template>
  </ConfirmDialog>
</template>
