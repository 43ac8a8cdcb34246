<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { refreshSession, session } from '../../session'

/** The form in which users set their own password. After a login by link (`by_link`), no old password is needed. */
const emit = defineEmits<{ set: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const typed = reactive({ old: '', fresh: '', again: '' })

async function save() {
  if (typed.fresh !== typed.again) {
    error.value = t('welcome.mismatch')
    return
  }
  await run(async () => {
    await unwrap(client.PUT('/api/v1/me/password', { body: { old: typed.old, new: typed.fresh } }))
    emit('set')
    await refreshSession()
  })
}
</script>

<template>
  <form v-if="session.me" @submit.prevent="save">
    <p class="second">{{ t('welcome.password_rule', session.me.rules) }}</p>
    <label v-if="!session.me.by_link" class="labelled">
      {{ t('welcome.old') }}
      <input id="old" v-model="typed.old" type="password" autocomplete="current-password" required />
    </label>
    <label v-for="f in ['fresh', 'again'] as const" :key="f" class="labelled">
      {{ t(`welcome.${f}`) }}
      <input
        :id="f"
        v-model="typed[f]"
        type="password"
        autocomplete="new-password"
        :minlength="session.me.rules.length"
        required
      />
    </label>
    <ErrorMessage :text="error" />
    <p>
      <button class="button main" :disabled="busy">{{ t('welcome.save') }}</button>
    </p>
  </form>
</template>

<style scoped>
form {
  display: grid;
  gap: 12px;
}
</style>
