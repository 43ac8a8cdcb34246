<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { either, elsewhere, endpointOf, levelOf, titleOf } from './risk'
import TicketForm from './TicketForm.vue'
import Edit, { type Field } from '../office/Edit.vue'
import { optionsOf } from '../office/office'
import { client, take, type Schemas } from '../../api/client'
import { joined } from '../../cases'
import { useAction, useLoad } from '../../load'
import Close from '../../parts/Close.vue'
import Fires from '../../parts/Fires.vue'
import Progress from '../../parts/Progress.vue'
import Topic from '../../parts/Topic.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { may } from '../../session'
import { toast } from '../../toast'
import { nameOf } from '../../tree'
import { dated } from '../../words/time'

type Verdict = Schemas['WeaknessVerdict']

/** One weakness: where it stands, what can be done, why it is urgent, and who says so. */
const { id } = defineProps<{ id: string }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const params = { path: { id } }
const { data: w, error: unread, reload } = useLoad((o) => take(client.GET('/api/v1/weaknesses/{id}', { ...o, params })), { every: 3000 })
const { run, busy, error } = useAction()
const asking = ref<'ticket' | 'verdict'>()
const waits = computed(() => w.value?.state === 'open' || w.value?.state === 'ticketed')

async function changed() {
  emit('done')
  await reload()
}
const fields = (draft: Verdict): Field[] => [
  { name: 'state', required: true, options: optionsOf('weakness.verdicts', ['accepted', 'false', 'mended']) },
  ...(draft.state === 'accepted' ? [{ name: 'until', type: 'date', required: true } as const] : []),
  { name: 'reason', type: 'long', required: true },
]
function decide(v: Verdict) {
  const body = { ...v, until: v.state === 'accepted' ? `${v.until}T23:59:59+08:00` : undefined }
  return take(client.POST('/api/v1/weaknesses/{id}/decision', { params, body }))
}
const reopen = () => decide({ state: 'open' }).then(changed)
async function retest() {
  const { state } = await take(client.POST('/api/v1/weaknesses/{id}/retest', { params }))
  toast(t(state === 'mended' ? 'weakness.passed' : 'weakness.failed'))
  await changed()
}
</script>

<template>
  <Topic class="weakness">
    <p class="spread second">
      <span class="inline">
        <Fires v-if="w" :severity="levelOf(w)" word />
        {{ joined(w?.number, w?.alias) }}
      </span>
      <Close @click="emit('close')" />
    </p>
    <template v-if="w">
      <h2 class="title">{{ titleOf(w) }}</h2>
      <p class="second">
        <b>{{ t(`weakness.state.${w.state}`) }}</b>
        · {{ t(`weakness.stands.${w.state}`, { at: dated(w.mended ?? w.until ?? w.first) }) }}
      </p>
      <p v-if="w.decision" class="second">{{ joined(w.decision.who, t(`weakness.verdicts.${w.decision.state}`), w.decision.reason) }}</p>
      <p class="inline">
        <RouterLink v-if="w.ticket && may('cases')" class="button" :class="{ main: waits }" :to="`/tickets/${w.ticket}`">
          {{ t('weakness.see_ticket') }}
        </RouterLink>
        <template v-if="may('triage')">
          <button v-if="w.state === 'open'" class="button main" @click="asking = 'ticket'">{{ t('weakness.ticket') }}…</button>
          <button v-if="w.here && waits && w.tools === 'cpe' && w.port" class="button" @click="run(retest)">{{ t('weakness.retest') }}</button>
          <button v-if="w.here && waits" class="button" @click="asking = 'verdict'">{{ t('weakness.decide') }}…</button>
          <button v-else-if="w.decision" class="button" @click="run(reopen)">{{ t('weakness.reopen') }}</button>
        </template>
      </p>
    </template>
    <Progress v-if="busy" :title="t('weakness.working')" />
    <ErrorMessage :text="error || unread" />
  </Topic>
  <template v-if="w">
    <Topic>
      <dl>
        <dt>{{ t('risk.asset') }}</dt>
        <dd>
          <RouterLink :to="{ path: '/risk/assets', query: { q: w.host, asset: `${w.site}-${w.host}` } }">{{ joined(w.asset.name, endpointOf(w)) }}</RouterLink>
        </dd>
        <dt>{{ t('risk.whose') }}</dt>
        <dd>{{ joined(elsewhere(w.site), w.asset.unit, w.asset.system, w.zone) || t('risk.mark.unregistered') }}</dd>
        <template v-for="(text, name) in { component: w.component, fixed_in: w.fixed_in, seen: w.seen && dated(w.seen) }" :key="name">
          <dt v-if="text">{{ t(`weakness.${name}`) }}</dt>
          <dd v-if="text">{{ text }}</dd>
        </template>
      </dl>
    </Topic>
    <Topic :title="t('weakness.why', { n: w.priority })">
      <p v-for="(points, name) in w.points" :key="name" class="spread">
        {{ t(`weakness.points.${name}`, { n: (100 * (w.epss ?? 0)).toFixed(1) }) }}
        <b>{{ points?.toLocaleString('en', { signDisplay: 'always' }) }}</b>
      </p>
    </Topic>
    <Topic v-if="w.solution" :title="t('weakness.solution')">{{ w.solution }}</Topic>
    <Topic :title="t('weakness.found_by')" :note="w.here ? '' : w.tools">
      <p v-if="!w.here" class="note">{{ t('weakness.evidence_stays', { site: nameOf(w.site) }) }}</p>
      <div v-for="(f, i) in w.findings" :key="i">
        <p>
          <b>{{ f.tool === 'cpe' ? t('weakness.by_version') : f.tool }}</b>
          {{ joined(either(f.title_zh, f.title), f.urls?.[0] ?? f.path) }}
        </p>
        <p v-if="f.evidence" class="mono evidence">{{ f.evidence }}</p>
      </div>
    </Topic>
    <Topic v-if="w.description || w.description_zh" :title="t('weakness.about')">
      <p class="second">{{ either(w.description_zh, w.description) }}</p>
    </Topic>
    <TicketForm v-if="asking === 'ticket'" :weakness="w" @done="changed" @close="asking = undefined" />
    <Edit
      v-if="asking === 'verdict'"
      :title="t('weakness.decide')"
      :help="t('weakness.decide_help')"
      words="weakness.form"
      :value="{}"
      :fields="fields"
      :save="decide"
      @done="changed"
      @close="asking = undefined"
    />
  </template>
</template>

<style scoped>
.evidence {
  margin-top: 4px;
  padding: 6px 10px;
  border-radius: 6px;
  background: var(--sunken);
  white-space: pre-wrap;
}
</style>
