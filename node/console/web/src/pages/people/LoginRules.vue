<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { hasRight } from '../../session'
import { translateValue } from '../../words/node'
import { handlePendingApproval, formatList } from './people'
import CheckboxGroup from './CheckboxGroup.vue'

type Rules = Schemas['RoleList']['rules']

/**
 * Shows and edits the site's rules for passwords, lockouts and sessions.
 *
 * In `list`, `bounds` holds the allowed range of each numeric rule, and `matters` lists the actions that can be made to
 * need a second person's approval. `rules.second` lists those that do need it.
 */
defineProps<{ list: Schemas['RoleList'] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const form = ref<Rules>()
const { data: directories } = useLoad((o) => unwrap(client.GET('/api/v1/directories', o)))
/** The sources of user accounts: the site's own, and any LDAP or OIDC provider. */
const accountSources = computed(() =>
  [t('account_sources.this_site'), directories.value?.ldap?.url ?? '', directories.value?.oidc?.title ?? ''].filter(
    Boolean,
  ),
)

function close() {
  form.value = undefined
  error.value = ''
  emit('changed')
}
const save = () =>
  run(() =>
    unwrap(client.PUT('/api/v1/roles/rules', { body: form.value! }))
      .catch(handlePendingApproval)
      .then(close),
  )
</script>

<template>
  <section class="block">
    <header class="head">
      <h2 class="region">{{ t('users.rules') }}</h2>
      <button v-if="hasRight('roles')" class="link end" @click="form = { ...list.rules }">
        {{ t('users.edit') }}
      </button>
    </header>
    <dl class="facts">
      <template v-for="rule in ['password', 'failures', 'idle', 'unused']" :key="rule">
        <dt>{{ t(`users.rule.${rule}`, list.rules) }}</dt>
        <dd>{{ t(`users.rule_effect.${rule}`, list.rules) }}</dd>
      </template>
      <dt>{{ t('users.rule_field.second') }}</dt>
      <dd>
        {{ formatList(list.rules.second.map((m) => translateValue('users.approval_category', m))) || t('word.none') }}
      </dd>
      <dt>{{ t('account_sources.title') }}</dt>
      <dd>
        {{ formatList(accountSources) }}
      </dd>
    </dl>
    <ConfirmDialog
      v-if="form"
      :title="t('users.rules')"
      :confirm-label="t('users.save')"
      :error="error"
      @confirmed="save"
      @cancel="close"
    >
      <p class="note">{{ t('users.limits_help') }}</p>
      <div class="two">
        <label v-for="b in list.bounds" :key="b.name" class="labelled">
          <span class="spread">
            {{ t(`users.rule_field.${b.name}`) }}
            <span class="note">{{ b.least }}–{{ b.most }}</span>
          </span>
          <input v-model.number="form[b.name as keyof Rules]" type="number" :min="b.least" :max="b.most" required />
        </label>
      </div>
      <CheckboxGroup
        v-model="form.second"
        :title="t('users.rule_field.second')"
        :values="list.matters"
        label-group="users.approval_category"
      />
      <p v-if="form.second.length" class="note">{{ t('users.approval_help') }}</p>
    </ConfirmDialog>
  </section>
</template>
