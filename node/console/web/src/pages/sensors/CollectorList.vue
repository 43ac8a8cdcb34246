<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import InputForm from './InputForm.vue'
import InputPreview from './InputPreview.vue'
import {
  explainOpenFailure,
  unwrapSettingsChange,
  inputTypes,
  windowsSender,
  type Collected,
  type CollectorKind,
} from './settings'
import SourceForm from './SourceForm.vue'
import WindowsBundle from './WindowsBundle.vue'
import { client, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { translateServerText, translateValue } from '../../words/node'
import { formatCount } from '../../words/format'

/**
 * Lists this node's collectors of one `kind`, and lets the user add, change and remove them. The kinds are packet
 * capture "sources" and log "inputs". A collector whose `origin` is "file" comes from the configuration file and cannot
 * be changed here. An "unused" collector is stored but does not run.
 */
const { kind, settings } = defineProps<{ kind: CollectorKind; settings: Schemas['Settings'] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const collectors = computed(() => settings[kind])
/** Set while the form is open. It has no `collector` when a new one is being added. */
const editing = ref<{ collector?: Collected }>()
const nameToRemove = ref('')
/**
 * The input for which the dialog with the setup files for Windows senders is open. The dialog is offered only if
 * `windowsSender` names a program with which Windows hosts can send to the input.
 */
const bundledInput = ref<Collected>()
const previewedName = ref('')

// A source or input that was just added shows its packets or lines immediately.
watch(collectors, (current, previous) => {
  const added = current.find((c) => !previous.some((p) => p.name === c.name))
  if (added) previewedName.value = added.name
})

/** Describes where a collector reads from. */
function describeLocation({ name, settings: config }: Collected) {
  if (kind === 'sources') {
    const parts = [config.interface ?? config.pcap, config.filter]
    return parts.filter((text) => text && text !== name).join(' · ')
  }
  // Each type of input has its own setting for the location. The setting is either one value or a list.
  const location = config.listen ?? config.paths ?? config.units ?? config.address ?? config.brokers ?? config.targets
  const locationText = Array.isArray(location) ? location.join(' ') : location
  const typeLabel = translateValue('sensors.kinds', String(config.type))
  const protocol = config.protocol && String(config.protocol).toUpperCase()
  return [typeLabel, protocol, locationText].filter(Boolean).join(' · ')
}
/** `inputTypes` holds the types of input for which the console has a form. */
const isEditable = (c: Collected) => kind === 'sources' || String(c.settings.type) in inputTypes

function close() {
  editing.value = undefined
  nameToRemove.value = error.value = ''
  emit('changed')
}
const remove = () =>
  run(async () => {
    await unwrapSettingsChange(
      client.DELETE(`/api/v1/settings/${kind}/{name}`, { params: { path: { name: nameToRemove.value } } }),
    )
    toast(t('editing.removed'))
    close()
  })
</script>

<template>
  <div class="collected" :class="kind">
    <div v-for="c in collectors" :key="c.origin + c.name" class="one">
      <div class="line">
        <b class="clip name">{{ c.name }}</b>
        <span class="second clip where" :title="describeLocation(c)">{{ describeLocation(c) }}</span>
        <span :class="c.error ? 'bad' : 'second'">{{ translateValue('collection.state', c.state) }}</span>
        <span class="second number">{{ t(`collection.${kind}.count`, { n: formatCount(c.count) }) }}</span>
        <span class="inline tools">
          <span v-if="c.origin === 'file'" class="tag" :title="t('collection.from_file_help')">
            {{ t('collection.from_file') }}
          </span>
          <span v-if="c.origin === 'policy'" class="tag" :title="c.policy">{{ t('collection.from_policy') }}</span>
          <button
            v-if="c.state !== 'unused'"
            class="button small"
            :aria-expanded="previewedName === c.name"
            @click="previewedName = previewedName === c.name ? '' : c.name"
          >
            {{ t(`collection.${kind}.newest`) }}
          </button>
          <button v-if="c.state !== 'unused' && windowsSender(c)" class="button small" @click="bundledInput = c">
            {{ t('collection.bundle.title') }}
          </button>
          <template v-if="c.origin === 'api'">
            <button v-if="isEditable(c)" class="button small" @click="editing = { collector: c }">
              {{ t('editing.edit') }}
            </button>
            <button class="button small" @click="nameToRemove = c.name">{{ t('editing.remove') }}</button>
          </template>
        </span>
      </div>
      <p v-if="c.error" class="bad">{{ explainOpenFailure(c.error) ?? translateServerText(c.error) }}</p>
      <InputPreview v-if="previewedName === c.name && c.state !== 'unused'" :kind :name="c.name" />
    </div>
    <p>
      <button class="button add" :class="{ main: !collectors.length }" @click="editing = {}">
        <Plus class="icon" aria-hidden="true" />
        {{ t(`collection.${kind}.add`) }}
      </button>
    </p>
    <SourceForm v-if="editing && kind === 'sources'" :source="editing.collector" @close="close" />
    <InputForm
      v-else-if="editing"
      :input="editing.collector"
      :directories="settings.log_directories"
      :names="collectors.map((c) => c.name)"
      @close="close"
    />
    <WindowsBundle v-if="bundledInput" :input="bundledInput" @close="bundledInput = undefined" />
    <ConfirmDialog
      v-if="nameToRemove"
      danger
      :title="t('collection.remove', { name: nameToRemove })"
      :consequences="[t(`collection.${kind}.remove_then`), t('collection.remove_keeps_data')]"
      :confirm-label="t('editing.remove')"
      :error
      :ready="!busy"
      @confirmed="remove"
      @cancel="close"
    />
  </div>
</template>

<style scoped>
.collected,
.one {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 8px;
}
.one {
  padding-bottom: 8px;
  border-bottom: 1px solid var(--line);
}
.line {
  display: flex;
  align-items: center;
  flex-wrap: wrap;
  gap: 4px 14px;
  white-space: nowrap;
}
.name {
  max-width: 180px;
}
.where {
  flex: 1;
}
.tools {
  flex: none;
}
</style>
