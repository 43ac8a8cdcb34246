<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Group } from './group'
import { accountLink, describeSender } from '../../compromised'
import VerdictLink from '../compromised/VerdictLink.vue'

/** The host name and the account of an alert group, linked to their pages, and the sender of its logs. */
defineProps<{ group: Group }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="group.host || group.account || group.sender" class="logged-parties">
    <span v-if="group.host" class="inline">
      <span class="note">{{ t('compromised.column.host') }}</span>
      <span class="mono">{{ group.host }}</span>
      <VerdictLink :key="group.id" :site="group.origin" :name="group.host" />
    </span>
    <span v-if="group.account" class="inline">
      <span class="note">{{ t('compromised.column.account') }}</span>
      <RouterLink class="mono" :to="accountLink(group.account, group.origin)">{{ group.account }}</RouterLink>
    </span>
    <span v-if="group.sender" class="note" translate="no">
      {{ describeSender({ name: group.sender, input: group.input, trust: group.sender_trust }) }}
      {{ group.other_senders ? t('compromised.sender.others') : '' }}
    </span>
  </p>
</template>

<style scoped>
.logged-parties {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 16px;
  margin-block: 6px;
}
</style>
