<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import EnableSourceDialog from '../policies/EnableSourceDialog.vue'
import OfflinePackages from '../policies/OfflinePackages.vue'
import { describeUpdateResult } from '../policies/updates'

/** The setup step in which the top site takes SigmaHQ's rules, from the publisher or from an offline package. */
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const sourceName = 'sigmahq'
const packCommands = [
  'fengsui bundle key updates.key',
  `fengsui updates pack ${sourceName} --key updates.key --out updates.tar.zst`,
]
const mayIssue = hasRight('issue')
const { data, error, reload } = useLoad(
  async (o) => (mayIssue ? unwrap(client.GET('/api/v1/updates', o)) : undefined),
  { every: 3000 },
)
const source = computed(() => data.value?.sources.find((s) => s.name === sourceName))
const isEnabling = ref(false)
const showsPackage = ref(false)

function reloadAll() {
  reload()
  emit('changed')
}
</script>

<template>
  <ErrorMessage :text="error" />
  <p v-if="!mayIssue" class="second">{{ t('setup.community_rules.no_right') }}</p>
  <template v-else-if="data && source">
    <p role="status" :class="{ bad: !source.running && source.last?.state === 'failed' }">
      <template v-if="source.running || (source.enabled && !source.last)">{{ t('updates.running') }}</template>
      <template v-else-if="source.last">{{ describeUpdateResult(source.last) }}</template>
      <template v-else>{{ t('setup.community_rules.none') }}</template>
    </p>
    <p class="inline choices">
      <button v-if="!source.enabled" class="button" :class="{ main: !source.entries }" @click="isEnabling = true">
        {{ t('setup.community_rules.online') }}
      </button>
      <button class="button" :aria-expanded="showsPackage" @click="showsPackage = !showsPackage">
        {{ t('setup.community_rules.package') }}
      </button>
      <RouterLink :to="{ path: '/policies/updates', query: { source: sourceName } }">
        {{ t('setup.community_rules.settings') }}
      </RouterLink>
    </p>
    <template v-if="showsPackage">
      <p class="second">{{ t('setup.community_rules.pack') }}</p>
      <code v-for="command in packCommands" :key="command">{{ command }}</code>
      <OfflinePackages :updates="data" @changed="reloadAll" />
    </template>
    <EnableSourceDialog v-if="isEnabling" :source @done="reloadAll" @close="isEnabling = false" />
  </template>
</template>

<style scoped>
.choices {
  flex-wrap: wrap;
}
</style>
