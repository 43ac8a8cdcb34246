<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Host } from './triage-actions'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { translateServerText } from '../../words/server-text'

/**
 * Asks for confirmation before several addresses, or any of the site's own, are blocked. It lists the addresses and
 * their assets. `verb` is `block` or `isolate`. `doubt` is a warning that the action may have no effect. A host's
 * `own` marks an address of this site, and its `relayWarning` explains why it may be a relay for other hosts.
 */
const { verb, hosts } = defineProps<{ verb: string; hosts: Host[]; doubt: string; error: string }>()
defineEmits<{ confirm: []; cancel: [] }>()
const { t } = useI18n()
const subject = computed(() => (hosts.length === 1 ? hosts[0]!.address : t('alerts.addresses', { n: hosts.length })))
const ownHostCount = computed(() => hosts.filter((h) => h.own).length)
const showsOwnHostTexts = computed(() => verb === 'isolate' || ownHostCount.value === hosts.length)
const heading = computed(() =>
  t(showsOwnHostTexts.value ? `alerts.confirm.${verb}` : 'alert_list.block.confirm_title', {
    what: subject.value,
  }),
)
</script>

<template>
  <ConfirmDialog
    :title="heading"
    :confirm-label="t(`alerts.confirm.${verb}_verb`, { what: subject })"
    :error
    danger
    @confirmed="$emit('confirm')"
    @cancel="$emit('cancel')"
  >
    <ul class="hosts" tabindex="0">
      <li v-for="h in hosts" :key="h.address">
        <b v-if="h.own">{{ h.asset || t('alerts.confirm.unregistered') }}</b>
        <span class="mono second">{{ h.address }}</span>
        <span v-if="h.relayWarning" class="bad">{{ translateServerText(h.relayWarning) }}</span>
      </li>
    </ul>
    <p v-if="showsOwnHostTexts" class="second">{{ t(`alerts.confirm.${verb}_then`) }}</p>
    <p v-else :class="ownHostCount ? 'bad' : 'second'">
      {{
        t(ownHostCount ? 'alert_list.block.includes_internal' : 'alert_list.block.confirm_text', { n: ownHostCount })
      }}
    </p>
    <p v-if="doubt" class="warn">{{ doubt }}</p>
  </ConfirmDialog>
</template>

<style scoped>
.hosts {
  max-height: 200px;
  overflow: auto;
  overflow-wrap: anywhere;
}
li {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 8px;
}
</style>
