<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { startOfLastDays, type TraceQuery } from './trace-query'
import { client, unwrap, type Schemas } from '../../api/client'
import { download, useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import CloseButton from '../../parts/CloseButton.vue'
import Progress from '../../parts/Progress.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { toBeijingTime, formatTime, formatCount } from '../../words/format'

/**
 * Shows the trace of a data leak in a business system: the sessions involved, with their users and machines. It can
 * export an evidence package.
 *
 * `gaps` are the facts that could not be determined. `acts` counts operations, and `rows` counts the data rows read.
 * `program` marks a session of a program rather than a person. An `inferred` session or step is linked to the
 * trace only by its time and row count. Of a machine, `leased` is the time of its DHCP lease, and `agent` is its HTTP
 * user agent. Of a step, `table` means that its resource is a database table, and `store` names the event store that
 * holds its event.
 */
const { traceQuery, days } = defineProps<{ traceQuery: TraceQuery; days: number }>()
defineEmits<{ close: [] }>()
const { t } = useI18n()
const body = () => ({ ...traceQuery, since: startOfLastDays(days) })
const { data, error, busy } = useLoad((o) => unwrap(client.POST('/api/v1/business/trace', { ...o, body: body() })), {
  watch: () => days,
})

const joinParts = (...parts: (string | false | undefined)[]) => parts.filter(Boolean).join(' · ')
/** Names the person behind the leak if exactly one session of a person's account was found. */
const headline = computed(() => {
  const [session, ...others] = data.value?.sessions.filter((s) => s.account && !s.program) ?? []
  if (!session) return t('business.trace.nobody')
  if (others.length) return t('business.trace.several_sessions', { n: others.length + 1 })
  const where = session.machines.map((m) => m.host || m.asset || m.address).join(', ') || '?'
  return t(session.inferred ? 'business.trace.likely_person' : 'business.trace.one_person', {
    who: session.account,
    where,
    rows: formatCount(session.rows),
  })
})
/**
 * `asked` marks a step that the trace started from. Such a step is highlighted, unless the trace is of a whole account
 * or address.
 */
const isHighlighted = (step: Schemas['LeakStep']) => step.asked && !traceQuery.account && !traceQuery.address
/** Links to the step's event on the search page, within a minute of its time. */
const searchLinkOf = (step: Schemas['LeakStep']) => ({
  path: '/search',
  query: {
    in: step.store,
    q: `event.id:=${step.event}`,
    from: new Date(Date.parse(step.at) - 60_000).toJSON(),
    to: new Date(Date.parse(step.at) + 60_000).toJSON(),
  },
})

const confirmingExport = ref(false)
/** The reason for the export, and whether the package holds unmasked data (`clear`). */
const exportOptions = reactive({ why: '', clear: false })
const { run, error: actionError } = useAction()
async function exportEvidence() {
  const name = `evidence-${data.value?.system}.zip`
  const archive = await unwrap(
    client.POST('/api/v1/business/evidence', { body: { ...body(), ...exportOptions }, parseAs: 'blob' }),
  )
  download(name, archive as Blob)
  toast(t('business.evidence.done', { name }))
  confirmingExport.value = false
}
</script>

<template>
  <ContentSection>
    <p class="spread second">
      {{ joinParts(t('business.trace.title'), data?.title) }}
      <CloseButton @click="$emit('close')" />
    </p>
    <Progress v-if="busy" :title="t('business.trace.searching')" @cancel="$emit('close')" />
    <ErrorMessage :text="error" />
    <template v-if="data">
      <h2 class="title">{{ headline }}</h2>
      <p v-if="data.events" class="second">{{ t('business.trace.basis', { n: formatCount(data.events) }) }}</p>
      <p v-for="gap in data.gaps" :key="gap" class="warn">{{ t(`business.gap.${gap}`) }}</p>
      <p class="inline">
        <button v-if="data.events && hasRight('triage')" class="button main" @click="confirmingExport = true">
          {{ t('business.evidence.confirm') }}…
        </button>
        <RouterLink v-if="traceQuery.alert" class="button" :to="`/alerts/${traceQuery.alert}`">
          {{ t('business.trace.view_alert') }}
        </RouterLink>
      </p>
    </template>
  </ContentSection>
  <ContentSection v-for="(s, i) in data?.sessions" :key="i" class="session">
    <ol class="chain">
      <li>
        <span class="second">{{ t('business.session') }}</span>
        <b>{{ s.id || t('business.trace.no_session_id') }}</b>
        <span class="note">
          {{
            joinParts(
              `${formatTime(s.from)} – ${formatTime(s.to)}`,
              t('business.trace.amount', { acts: formatCount(s.acts), rows: formatCount(s.rows) }),
            )
          }}
        </span>
        <span v-if="s.inferred" class="note warn">{{ t('business.trace.inferred') }}</span>
      </li>
      <li>
        <span class="second">{{ t(s.program ? 'business.program' : 'business.person') }}</span>
        <b>{{ joinParts(s.person, s.account) || t('business.unnamed') }}</b>
        <span class="note">{{ joinParts(s.unit, s.role) }}</span>
      </li>
      <li v-for="m in s.machines" :key="m.address">
        <span class="second">{{ t('business.machine') }}</span>
        <b>{{ joinParts(m.host, m.address) }}</b>
        <span class="note">
          {{ joinParts(m.mac, m.leased && t('business.trace.dhcp_lease', { at: formatTime(m.leased) })) }}
        </span>
        <span class="note">{{ joinParts(m.asset, m.place) }}</span>
        <span class="note">{{ m.agent }}</span>
      </li>
    </ol>
    <h3 class="region">{{ t('business.trace.timeline') }}</h3>
    <ol>
      <li v-for="(step, k) in s.steps" :key="k" class="step" :class="{ asked: isHighlighted(step) }">
        <RouterLink :to="searchLinkOf(step)">{{ toBeijingTime(step.at).slice(11, 19) }}</RouterLink>
        <span>
          {{ t(`business.operation.${step.verb}`) }} {{ step.resource }}
          <span v-if="step.acts > 1" class="second">×{{ formatCount(step.acts) }}</span>
          <span v-if="step.table || step.refused" class="tag">
            {{
              joinParts(
                step.table && t('business.table'),
                step.inferred && t('business.trace.inferred_tag'),
                step.refused && t('business.trace.refused'),
              )
            }}
          </span>
        </span>
        <span v-if="step.rows">{{ t('business.trace.rows', { n: formatCount(step.rows) }) }}</span>
      </li>
    </ol>
  </ContentSection>
  <ConfirmDialog
    v-if="confirmingExport"
    :title="t('business.evidence.title')"
    :consequences="[
      t('business.evidence.contents', { n: formatCount(data?.events) }),
      t('business.evidence.audit'),
      t('business.evidence.verify'),
    ]"
    :confirm-label="t('business.evidence.confirm')"
    :error="actionError"
    @confirmed="run(exportEvidence)"
    @cancel="confirmingExport = false"
  >
    <label class="labelled">
      {{ t('business.evidence.reason') }}
      <input v-model.trim="exportOptions.why" required maxlength="150" />
    </label>
    <label v-if="hasRight('raw')" class="inline">
      <input v-model="exportOptions.clear" type="checkbox" />
      {{ t('business.evidence.unmasked') }}
    </label>
  </ConfirmDialog>
</template>

<style scoped>
.chain li {
  position: relative;
  display: grid;
  grid-template-columns: 64px minmax(0, 1fr);
  padding: 0 0 12px 22px;
}
.chain .note {
  grid-column: 2;
}
.chain li::before,
.chain li:not(:last-child)::after {
  content: '';
  position: absolute;
  background: var(--low);
}
.chain li::before {
  top: 5px;
  width: 10px;
  height: 10px;
  border-radius: 50%;
}
.chain li::after {
  inset: 10px auto -10px 4px;
  width: 2px;
}
.step {
  display: grid;
  grid-template-columns: 78px minmax(0, 1fr) auto;
  gap: 8px;
  margin-inline: -16px;
  padding: 5px 16px;
}
.asked {
  background: var(--soft);
  font-weight: 600;
}
</style>
