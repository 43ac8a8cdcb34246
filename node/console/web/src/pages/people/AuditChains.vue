<script setup lang="ts">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatTime, formatCount, formatNames } from '../../words/format'

/**
 * Shows how many audit entries have been written, verified and receipted. Each site's entries form a hash chain: `own`
 * is this site's, and `below` holds those of the sites below. A site above signs a receipt for the entries up to
 * `receipt.through`, so that a later change to them can be detected. `top` means that there is no site above.
 * A chain is `disputed` if its verification has failed.
 */
const { own, below } = defineProps<{ own: Schemas['AuditChain']; below: Schemas['AuditChain'][] }>()
const emit = defineEmits<{ checked: [] }>()
const { t } = useI18n()
// The result of verifying this site's chain: `holds` if it is intact, and otherwise the first `fault`. `lines` counts
// the verified entries, and `given_up` those that lie in gaps of the chain.
const {
  data: proof,
  error,
  busy,
  reload,
} = useLoad(async (o) => ({ ...(await unwrap(client.GET('/api/v1/audit/proof', o))), at: serverTime() }))
// After each verification, the page reloads `own`. Otherwise more entries could appear verified than written.
watch(proof, () => emit('checked'))

const maxEntriesDrawn = 22
/**
 * An entry is anchored once a site above has signed a receipt for it. At the top site, a verified entry counts as
 * anchored.
 */
const anchoredCount = computed(() => Math.min(own.written, (own.top ? proof.value?.lines : own.receipt?.through) ?? 0))
const newestEntryNumbers = computed(() =>
  Array.from({ length: Math.min(maxEntriesDrawn, own.written) }, (_, i) => own.written - i).reverse(),
)
const disputedSiteNames = computed(() => below.filter((c) => c.disputed).map((c) => c.name))
const verdict = computed(() => {
  const p = proof.value
  if (!p) return t('audit.verifying')
  const intactKey = p.given_up ? 'audit.intact_with_gaps' : 'audit.holds'
  return t(p.holds ? intactKey : 'audit.broken', {
    n: formatCount(p.lines),
    gone: formatCount(p.given_up),
    fault: p.fault,
  })
})
const receiptNote = computed(() => {
  const unanchoredCount = own.written - anchoredCount.value
  const values = { n: formatCount(unanchoredCount) }
  if (own.top) return t('audit.no_parent', values)
  return t(unanchoredCount > 0 ? 'audit.partly_acknowledged' : 'audit.all_acknowledged', values)
})
</script>

<template>
  <section class="block">
    <header class="head">
      <h2 class="region">{{ t('audit.chain') }}</h2>
      <button class="link end" :disabled="busy" @click="reload">
        {{ t(busy ? 'audit.verifying' : 'audit.verify') }}
      </button>
    </header>
    <ErrorMessage v-if="error" :text="error" />
    <p v-else class="lead" :class="{ bad: proof && !proof.holds }" role="status">{{ verdict }}</p>
    <p class="links" aria-hidden="true">
      <i v-for="n in newestEntryNumbers" :key="n" :class="{ filled: n <= anchoredCount }" />
    </p>
    <dl class="facts">
      <dt>{{ t('audit.written') }}</dt>
      <dd>
        <b>{{ formatCount(own.written) }}</b>
        <span class="note">{{ own.name }}</span>
      </dd>
      <template v-if="proof?.holds">
        <dt>{{ t('audit.verified') }}</dt>
        <dd>
          <b>{{ formatCount(proof.lines) }}</b>
          <span class="note">{{ formatTime(proof.at) }} · SM3</span>
        </dd>
      </template>
      <template v-if="own.receipt">
        <dt>{{ t('audit.acknowledged') }}</dt>
        <dd>
          <b>{{ formatCount(own.receipt.through) }}</b>
          <span class="note">{{ formatTime(own.receipt.at) }} · {{ own.receipt.by }} SM2</span>
        </dd>
      </template>
    </dl>
    <p class="note">
      {{ receiptNote }}
    </p>
  </section>
  <section v-if="below.length" class="block">
    <header class="head">
      <h2 class="region">{{ t('audit.child_chains') }}</h2>
      <span class="note end">
        {{ t('audit.received_count', { n: formatCount(below.reduce((n, c) => n + c.written, 0)) }) }}
      </span>
    </header>
    <p class="roll">
      <i
        v-for="c in below"
        :key="c.site"
        :class="{ disputed: c.disputed }"
        :title="`${c.name} ${formatCount(c.written)}`"
      />
      <b v-if="disputedSiteNames.length" class="bad">
        {{ t('audit.disputed', { names: formatNames(disputedSiteNames) }) }}
      </b>
      <span v-else>{{ t('audit.child_chains_valid', { n: below.length }) }}</span>
    </p>
  </section>
</template>

<style scoped>
.links {
  display: flex;
  gap: 6px;
  width: fit-content;
  margin-bottom: 4px;
  background: linear-gradient(var(--line2) 0 0) center / 100% 2px no-repeat;
}
.links i {
  width: 13px;
  height: 13px;
  border: 1.5px solid var(--low);
  border-radius: 3px;
  background: var(--surface);
}
.links .filled {
  background: var(--low);
}
dd b {
  display: inline-block;
  min-width: 96px;
}
.roll {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px;
}
.roll i {
  width: 5px;
  height: 14px;
  border-radius: 1px;
  background: var(--low);
}
.roll .disputed {
  background: var(--critical);
}
.roll :last-child {
  margin-left: 6px;
}
</style>
