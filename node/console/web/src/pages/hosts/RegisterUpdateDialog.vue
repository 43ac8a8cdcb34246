<script setup lang="ts">
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { readAsBase64, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import FilePicker from '../../parts/FilePicker.vue'
import { severityLevel, splitItems, severities } from './hosts'

/** The dialog that registers an update for hosts: either a software package (a patch) or a file of signatures. */
const emit = defineEmits<{ close: []; created: [] }>()
const { t } = useI18n()
const { run, error, busy } = useAction()
const form = reactive<Schemas['HostAnnounce']>({ kind: 'patch', name: '', to: '', severity: 'high' })
/** The IDs of the vulnerabilities that the update fixes, as typed. */
const fixes = ref('')
const file = ref<File>()

const fileBytesMax = 32 << 20

/** Takes the name, the version (`to`) and the architecture from a package's file name. Other files hold signatures. */
function fillFormFromFile(chosen: File) {
  error.value = chosen.size > fileBytesMax ? t('hosts.too_large') : ''
  if (error.value) return
  file.value = chosen
  const debName = /^(.+)_(.+)_(.+)\.deb$/ // name_version_arch.deb
  const rpmName = /^(.+)-([^-]+-[^-]+)\.(\w+)\.rpm$/ // name-version-release.arch.rpm
  const [, name, version, arch] = debName.exec(chosen.name) ?? rpmName.exec(chosen.name) ?? []
  // A Debian file name writes the colon of a version as %3a.
  if (version) Object.assign(form, { kind: 'patch', name, to: version.replace('%3a', ':'), arch })
  else Object.assign(form, { kind: 'library', name: chosen.name }) // the kind of a file of signatures
}

const register = () =>
  run(async () => {
    await unwrap(
      client.POST('/api/v1/fleet/updates', {
        body: { ...form, fixes: splitItems(fixes.value), content: file.value && (await readAsBase64(file.value)) },
      }),
    )
    emit('created')
    emit('close')
  })
</script>

<template>
  <ConfirmDialog
    :title="t('hosts.publish')"
    :consequences="[t('hosts.publish_help')]"
    :confirm-label="t('hosts.publish')"
    :error="error"
    :ready="!busy"
    @confirmed="register"
    @cancel="emit('close')"
  >
    <p class="inline">
      <FilePicker @picked="fillFormFromFile">{{ t('hosts.choose_file') }}</FilePicker>
      <span class="note">{{ file?.name ?? t('hosts.no_file') }}</span>
    </p>
    <div class="two">
      <label class="labelled">
        {{ t('hosts.field.kind') }}
        <select v-model="form.kind">
          <option v-for="k in ['patch', 'library']" :key="k" :value="k">{{ t(`hosts.kind.${k}`) }}</option>
        </select>
      </label>
      <label class="labelled">
        {{ t('hosts.column.severity') }}
        <select v-model="form.severity">
          <option v-for="s in severities" :key="s" :value="s">{{ t(`severity.${severityLevel(s)}`) }}</option>
        </select>
      </label>
      <label class="labelled">
        {{ t('hosts.field.name') }}
        <input v-model.trim="form.name" required />
      </label>
      <label class="labelled">
        {{ t('hosts.field.version') }}
        <input v-model.trim="form.to" required />
      </label>
      <label class="labelled">
        {{ t('hosts.field.system') }}
        <input v-model.trim="form.system" placeholder="kylin v10" />
      </label>
      <label class="labelled">
        {{ t('hosts.field.arch') }}
        <input v-model.trim="form.arch" placeholder="aarch64" />
      </label>
    </div>
    <label class="labelled">
      {{ t('hosts.field.fixes') }}
      <input v-model="fixes" placeholder="CVE-…, CNVD-…" />
    </label>
    <label class="labelled">
      {{ t('hosts.field.note') }}
      <input v-model="form.note" maxlength="500" />
    </label>
  </ConfirmDialog>
</template>

<style scoped>
.two {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: 12px;
}
</style>
