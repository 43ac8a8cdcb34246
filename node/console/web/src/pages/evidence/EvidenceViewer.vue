<script setup lang="ts">
import { computed, nextTick, onScopeDispose, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import AttachToIncident from './AttachToIncident.vue'
import Decoder from './Decoder.vue'
import type { SessionEvents } from './events'
import SessionEventList from './SessionEventList.vue'
import { decodeCapture, type Evidence, type PlacedAlert } from './evidence'
import Exchanges from './Exchanges.vue'
import Packets from './Packets.vue'
import AccessReasonForm from './AccessReasonForm.vue'
import Stream from './Stream.vue'
import { formatEventLine, formatTranscriptNote, escapeText } from './text'
import { download } from '../../load'
import LogLine from '../alerts/LogLine.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { nameOf, siteOf, isUnreachable } from '../../tree'
import { fieldLabel } from '../../words/event-fields'
import { valueLabel } from '../../words/event-values'
import { formatMinute } from '../../words/time'

/**
 * An alert's evidence: the HTTP exchanges or the raw stream, the packets, the log lines, and the events of its
 * session.
 *
 * The evidence stays at the site that raised the alert, and the user must give a reason to fetch it. `evidence.kept`
 * is true if that site has stored any, and `evidence.fetched` holds it after the fetch. `group` is the ID of the
 * alert's group.
 *
 * `evidence.waiting` means that the packets of a new alert are not stored yet. The user's `evidence.reason` covers one
 * alert group if it has a `group`, and otherwise all alerts during the user's duty shift. `evidence.withdraw` takes
 * that reason back and discards the fetched evidence.
 *
 * Fetching needs the right "raw", the right to see packets. `wide` is set when the viewer has a page of its own.
 */
const { alert, evidence } = defineProps<{
  alert: PlacedAlert
  group: string
  evidence: Evidence
  events: SessionEvents
  wide?: boolean
}>()
const { t } = useI18n()
const site = computed(() => nameOf(alert.origin))
/** The decoded content of the captured packets. */
const transcript = computed(() => evidence.fetched?.transcript)

const fetchError = computed(() => {
  if (evidence.error) return evidence.error
  const isUnavailable = evidence.kept && isUnreachable(siteOf(alert.origin))
  return isUnavailable ? t('evidence.problem.unavailable', { site: site.value }) : ''
})

/**
 * The views for which there is data. "lines" shows the events that led to the alert, and "events" those of its session.
 */
const views = computed(() =>
  Object.entries({
    http: transcript.value?.exchanges,
    stream: transcript.value?.stream,
    packets: transcript.value,
    lines: evidence.fetched?.events,
    events: alert.flow_id,
  })
    .filter(([, available]) => available)
    .map(([value]) => ({ value, label: t(`evidence.view.${value}`) })),
)
const chosen = ref('')
const view = computed({
  get: () => (views.value.find((v) => v.value === chosen.value) ?? views.value[0])?.value ?? '',
  set: (v) => (chosen.value = v),
})

// Scroll to the evidence after the user requests it. The class `own` marks the part that belongs to this alert.
const root = useTemplateRef('root')
const requestedByUser = ref(false)
watch(transcript, async () => {
  await nextTick()
  if (requestedByUser.value)
    root.value?.querySelector('.own .response, .chunk.own')?.scrollIntoView({ block: 'nearest' })
})

const saveCapture = () => download(`${alert.id}.pcapng`, new Blob([decodeCapture(evidence.fetched!)]))

/** The number of selected characters that are passed to the decoder. */
const selectionMax = 64 << 10
/** The input of the decoder, or undefined while the decoder is closed. */
const selection = ref<string>()
let selectionTimer = 0
/** Passes the selected text to the decoder if the selection starts in captured data of this viewer. */
function copySelectionToDecoder() {
  const current = getSelection()
  if (!current || current.isCollapsed) return
  const { anchorNode } = current
  const anchorElement = anchorNode instanceof Element ? anchorNode : anchorNode?.parentElement
  const capturedBlock = anchorElement?.closest('.captured')
  if (capturedBlock && root.value?.contains(capturedBlock)) selection.value = current.toString().slice(0, selectionMax)
}
function rememberSelection() {
  clearTimeout(selectionTimer)
  selectionTimer = window.setTimeout(copySelectionToDecoder, 200)
}
document.addEventListener('selectionchange', rememberSelection)
onScopeDispose(() => document.removeEventListener('selectionchange', rememberSelection))
</script>

<template>
  <section ref="root" class="viewer" :aria-label="t('evidence.title')">
    <div v-if="alert.line">
      <h3>{{ t('evidence.line') }}</h3>
      <LogLine :line="alert.line" />
    </div>
    <template v-if="!evidence.fetched && (evidence.kept || !alert.line)">
      <p v-if="!evidence.kept" class="note">{{ t('evidence.none', { site }) }}</p>
      <p v-else-if="!hasRight('raw')" class="note">{{ t('evidence.role_required', { site }) }}</p>
      <p v-else-if="evidence.busy" class="second" role="status">
        {{ t(evidence.waiting ? 'evidence.waiting' : 'evidence.fetching', { site }) }}
      </p>
      <!-- The line above is masked, and needs no reason. Only the whole records do. -->
      <details v-else-if="alert.line && !alert.metadata?.evidence" class="unmask">
        <summary>{{ t('evidence.unmask') }}</summary>
        <AccessReasonForm :evidence :site />
      </details>
      <AccessReasonForm v-else :evidence :site @asked="requestedByUser = true" />
      <ErrorMessage :text="fetchError" />
    </template>
    <div v-if="views.length" class="bar">
      <SegmentedControl v-if="views.length > 1" v-model="view" :options="views" :label="t('evidence.title')" />
      <h3 v-else>{{ views[0]!.label }}</h3>
      <RouterLink v-if="transcript && !wide" class="widen" :to="`/alerts/${alert.id}/evidence`">
        {{ t('evidence.wide_view') }}
      </RouterLink>
    </div>
    <Exchanges v-if="view === 'http'" :exchanges="transcript!.exchanges!" :wide />
    <Stream v-else-if="view === 'stream'" :chunks="transcript!.stream!" />
    <Packets v-else-if="view === 'packets'" :transcript="transcript!" />
    <SessionEventList v-else-if="view === 'events'" :alert="alert" :events />
    <template v-else>
      <details v-for="(e, i) in evidence.fetched?.events" :key="i" class="captured mono">
        <summary>{{ formatEventLine(e) }}</summary>
        <dl>
          <template v-for="(value, name) in e" :key="name">
            <dt :title="name">{{ escapeText(fieldLabel(name)) }}</dt>
            <dd>{{ escapeText(valueLabel(name, value)) }}</dd>
          </template>
        </dl>
      </details>
    </template>
    <p v-for="n in transcript?.notes" :key="n.code" class="note">{{ formatTranscriptNote(n) }}</p>
    <Decoder v-if="evidence.fetched && selection !== undefined" v-model="selection" @close="selection = undefined" />
    <template v-if="evidence.fetched">
      <div class="acts">
        <AttachToIncident v-if="transcript && hasRight('cases')" :alert="alert" :group :fetched="evidence.fetched" />
        <button v-if="transcript" class="button small" @click="saveCapture">{{ t('evidence.download') }}</button>
        <button
          v-if="selection === undefined"
          class="button small"
          :title="t('evidence.decode.input')"
          @click="selection = ''"
        >
          {{ t('evidence.decode.title') }}…
        </button>
      </div>
      <p class="note provenance">
        {{ t('evidence.fetched', { site }) }}
        <template v-if="evidence.reason">
          ·
          {{
            t(evidence.reason.group ? 'evidence.alert_reason' : 'evidence.shift_reason', {
              why: evidence.reason.why,
              until: formatMinute(evidence.reason.until),
            })
          }}
          <button class="link" @click="evidence.withdraw">{{ t('evidence.withdraw') }}</button>
        </template>
        <span v-if="wide && transcript" class="digest">SM3 {{ evidence.fetched.sm3 }}</span>
      </p>
    </template>
  </section>
</template>

<style scoped>
.viewer {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 8px;
}
h3 {
  font-weight: 600;
}
.trouble {
  margin: 0;
}
.bar,
.acts {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
}
.bar .choice {
  flex-wrap: wrap;
  max-width: 100%;
}
.widen {
  margin-left: auto;
}
.provenance {
  overflow-wrap: anywhere;
}
.digest {
  display: block;
}
.unmask summary {
  width: fit-content;
  margin-bottom: 6px;
  color: var(--accent);
  cursor: pointer;
}
details.captured {
  padding: 6px 12px;
  border: 1px solid var(--line);
  border-radius: 6px;
  white-space: pre-line;
  overflow-wrap: anywhere;
}
dl {
  display: grid;
  grid-template-columns: fit-content(45%) minmax(0, 1fr);
  gap: 3px 20px;
}
dt {
  color: var(--ink3);
}
@media (max-width: 700px) {
  .widen {
    display: none;
  }
  .bar .choice :deep(button) {
    padding-inline: 7px;
  }
}
</style>
