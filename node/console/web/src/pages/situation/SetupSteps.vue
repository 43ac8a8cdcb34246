<script setup lang="ts">
import { Check, Circle } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { setupProgress } from '../../setup'

/** Shows the setup checklist, with a link to each step. It appears while a new site has no hosts to show yet. */
defineProps<{ steps: Schemas['SetupStep'][] }>()
const { t } = useI18n()
</script>

<template>
  <section class="setup-steps">
    <div class="spread">
      <h2 class="region">{{ t('setup.badge', setupProgress()) }}</h2>
      <RouterLink class="button main" to="/setup">{{ t('situation.continue_setup') }}</RouterLink>
    </div>
    <ol>
      <li v-for="step in steps" :key="step.id">
        <component :is="step.state === 'open' ? Circle : Check" class="icon second" aria-hidden="true" />
        <RouterLink :class="{ plain: step.state !== 'open' }" :to="`/setup#${step.id}`">
          {{ t(`setup.${step.id}.title`) }}
        </RouterLink>
        <span class="note">{{ t(`setup.state.${step.state}`) }}</span>
      </li>
    </ol>
  </section>
</template>

<style scoped>
section {
  padding: 14px 20px;
}
li {
  display: grid;
  grid-template-columns: auto 12em auto;
  justify-content: start;
  align-items: center;
  gap: 10px;
  min-height: 40px;
}
</style>
