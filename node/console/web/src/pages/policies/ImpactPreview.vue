<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import SkippedBlocks from './SkippedBlocks.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { translateServerText } from '../../words/node'
import { formatCount, formatNames } from '../../words/format'

/**
 * Shows, before a policy is signed, which sites would accept it, refuse it or hold it back. For some kinds of policy
 * the sites also make a dry run: they try it on their recent packets, and count the hits `before` and `after` the
 * change.
 */
const { request } = defineProps<{ request: Schemas['PolicyRequest'] }>()
const { t } = useI18n()
const supportsDryRun = ['ruleset', 'indicators', 'blocklist'].includes(request.kind)
const {
  data: check,
  error,
  busy,
} = useLoad((o) => unwrap(client.POST('/api/v1/policy-check', { ...o, body: { ...request, dry_run: supportsDryRun } })))
const verdicts = computed(() =>
  (['accepts', 'refuses', 'holds', 'declined', 'unknown'] as const)
    .map((state) => ({ state, sites: check.value?.sites.filter((s) => s.state === state) ?? [] }))
    .filter((v) => v.sites.length),
)
/** The sites that would not block all of a list, those that refuse the most entries first. */
const skippingSites = computed(() =>
  (check.value?.sites ?? [])
    .flatMap(({ site, skipped }) => (skipped ? { site, skipped } : []))
    .sort((a, b) => b.skipped.refused - a.skipped.refused),
)
const dryRuns = computed(() => check.value?.sites.flatMap((s) => (s.dry_run?.packets ? s.dry_run : [])) ?? [])
const formatTotal = (field: 'packets' | 'before' | 'after') =>
  formatCount(dryRuns.value.reduce((n, r) => n + r[field], 0))
/** The three rules or entries (`what`) whose hit counts change most, as pairs of name and difference. */
const largestHitChanges = computed(() => {
  const changes = new Map<string, number>()
  for (const h of dryRuns.value.flatMap((r) => r.hits ?? []))
    changes.set(h.what, (changes.get(h.what) ?? 0) + h.after - h.before)
  return [...changes].sort((a, b) => Math.abs(b[1]) - Math.abs(a[1])).slice(0, 3)
})
</script>

<template>
  <div class="foresight" role="status">
    <p v-if="busy" class="second">{{ t('rollout.testing') }}</p>
    <ErrorMessage :text="error" />
    <p v-for="v in verdicts" :key="v.state" :class="{ bad: v.state === 'refuses' }">
      {{
        t(`rollout.verdict.${v.state}`, {
          n: v.sites.length,
          names: formatNames(v.sites.map((s) => nameOf(s.site))),
          why: translateServerText(v.sites[0]?.reason),
        })
      }}
    </p>
    <div v-if="skippingSites.length" class="skipping">
      <SkippedBlocks v-for="({ site, skipped }, i) in skippingSites" :key="site" :site :skipped :open="i === 0" />
    </div>
    <p v-if="dryRuns.length">
      {{
        t('rollout.test_result', {
          n: dryRuns.length,
          packets: formatTotal('packets'),
          before: formatTotal('before'),
          after: formatTotal('after'),
        })
      }}
    </p>
    <p v-else-if="check && supportsDryRun" class="second">{{ t('rollout.no_traffic') }}</p>
    <p v-for="[name, difference] in largestHitChanges" :key="name" class="spread second">
      {{ name }}
      <b>{{ difference > 0 ? '+' : '' }}{{ formatCount(difference) }}</b>
    </p>
  </div>
</template>

<style scoped>
.foresight {
  display: grid;
  gap: 4px;
  padding: 10px 12px;
  border-radius: 6px;
  background: var(--sunken);
  overflow-wrap: anywhere;
}
.skipping {
  max-height: 260px;
  overflow: auto;
}
</style>
