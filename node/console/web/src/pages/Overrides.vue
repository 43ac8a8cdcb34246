<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { useAction, useLoad } from '../load'
import ConfirmDialog from '../parts/ConfirmDialog.vue'
import EmptyState from '../parts/EmptyState.vue'
import FilePicker from '../parts/FilePicker.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { toast } from '../toast'
import { nameOf } from '../tree'
import { formatCount } from '../words/format'
import OverrideDialog from './policies/OverrideDialog.vue'
import RetractionOffer from './policies/RetractionOffer.vue'
import { changedOverrides, changeOverrides, describeOverride, removeOverride } from './policies/overrides'
import { encodeFiles, mayChangePolicy } from './policies/policy'

/**
 * Lists the rule overrides that are in force at this site, in the order in which they apply. An override disables,
 * enables or changes the detection rules that its `selector` selects.
 *
 * `matched` counts the selected rules. Of these, `kept` are disabled but still run silently because other rules need
 * them, and `failed` are unchanged because the engine would refuse the result.
 *
 * Adding or importing overrides needs the right to issue policies, which is named `issue`.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/rule-overrides', o)))
const { run, busy, error: actionError } = useAction()
const searchText = useParam('q')
const maxRows = 500
const matchingOverrides = computed(
  () => data.value?.filter((o) => o.text.toLowerCase().includes(searchText.value.toLowerCase())) ?? [],
)
const adding = ref(false)
const files = shallowRef<File[]>([])
const isRuleId = (selector: string) => /^\d+$/.test(selector)

function cancelImport() {
  files.value = []
  actionError.value = ''
}
async function importFiles() {
  const { added } = await changeOverrides({ files: await encodeFiles(files.value) })
  files.value = []
  toast(t('overrides.imported', { n: formatCount(added.length) }))
  await reload()
}
</script>

<template>
  <div class="page">
    <header class="bar">
      <RouterLink to="/policies">{{ t('policies.title') }}</RouterLink>
      <h1 class="page-title">{{ t('overrides.title') }}</h1>
      <p class="second">{{ t('overrides.order_note') }}</p>
      <input
        v-model="searchText"
        class="push"
        type="search"
        :aria-label="t('overrides.find')"
        :placeholder="t('overrides.find')"
      />
      <template v-if="hasRight('issue')">
        <FilePicker multiple @picked="files = [...files, $event]">{{ t('overrides.import') }}</FilePicker>
        <button class="button main" @click="adding = true">
          <Plus class="icon" aria-hidden="true" />
          {{ t('overrides.add') }}…
        </button>
      </template>
    </header>
    <RetractionOffer v-if="changedOverrides" :policy="changedOverrides" />
    <ErrorMessage :text="error || (files.length ? '' : actionError)" />
    <EmptyState
      v-if="data?.length === 0"
      :title="t('overrides.none')"
      :help="t('overrides.none_help')"
      manual="rule-updates"
    />
    <table v-else-if="data" class="list">
      <thead>
        <tr>
          <th v-for="h in ['selector', 'what', 'matched', 'note', 'issuer']" :key="h">{{ t(`overrides.${h}`) }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(o, i) in matchingOverrides.slice(0, maxRows)" :key="i">
          <td class="mono">
            <RouterLink v-if="isRuleId(o.selector)" :to="`/policies/rules/sid/${o.selector}`">
              {{ o.selector }}
            </RouterLink>
            <template v-else>{{ o.selector }}</template>
          </td>
          <td>{{ describeOverride(o) }}</td>
          <td>
            <span :class="{ warn: !o.matched }">
              {{ o.matched ? formatCount(o.matched) : t('overrides.no_match') }}
            </span>
            <p v-if="o.kept" class="note">{{ t('overrides.kept', { n: formatCount(o.kept) }) }}</p>
            <p v-if="o.failed" class="note bad">
              {{ t('overrides.failed', { n: formatCount(o.failed), why: o.reason }) }}
            </p>
          </td>
          <td class="second">{{ o.note }}</td>
          <td>
            <span class="spread second">
              {{ nameOf(o.issuer) }}
              <button
                v-if="mayChangePolicy(o)"
                class="link"
                :disabled="busy"
                @click="run(() => removeOverride(o).then(reload))"
              >
                {{ t('overrides.remove') }}
              </button>
            </span>
          </td>
        </tr>
        <tr v-if="matchingOverrides.length > maxRows">
          <td colspan="5" class="note">
            {{ t('rules.more', { n: formatCount(matchingOverrides.length - maxRows) }) }}
          </td>
        </tr>
      </tbody>
    </table>
    <OverrideDialog v-if="adding" action="disable" @done="reload" @close="adding = false" />
    <ConfirmDialog
      v-if="files.length"
      :title="t('overrides.confirm_import')"
      :consequences="[files.map((f) => f.name).join(t('word.comma')), t('overrides.reach')]"
      :confirm-label="t('overrides.import_button')"
      :ready="!busy"
      :error="actionError"
      @confirmed="run(importFiles)"
      @cancel="cancelImport"
    />
  </div>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.page {
  height: 100%;
  overflow: auto;
}
.page > .trouble,
.page > .retraction {
  margin-inline: 20px;
}
</style>
