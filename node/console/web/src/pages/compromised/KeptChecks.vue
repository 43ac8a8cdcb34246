<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import CheckProgramDialog from './CheckProgramDialog.vue'
import { checkLink, loadKeptChecks, type CheckTarget } from './checks'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { hasRight } from '../../session'
import { displayName } from '../../words/node'
import { formatDateTime } from '../../words/time'
import { localizedWording } from '../../words/wording'

/** The log checks that are attached to a host or an incident, and a link that starts another. */
const { target, readOnly } = defineProps<{ target: CheckTarget; readOnly?: boolean }>()
const { t } = useI18n()
const { data: checks, error } = useLoad((call) => loadKeptChecks(call, target), { every: 30_000, watch: () => target })
const mayCheck = hasRight('triage')
const isOfferingProgram = ref(false)
</script>

<template>
  <ContentSection
    v-if="checks?.length || (mayCheck && !readOnly)"
    class="kept-checks"
    :title="t('compromised.tab.check')"
  >
    <template #end>
      <span v-if="mayCheck && !readOnly" class="inline offers">
        <button type="button" class="link" @click="isOfferingProgram = true">{{ t('kept_checks.program.get') }}</button>
        <RouterLink class="link" :to="checkLink(target)">{{ t('kept_checks.start') }}</RouterLink>
      </span>
    </template>
    <div v-for="check in checks" :key="check.id">
      <p>
        <OptionalLink :to="mayCheck ? checkLink({ id: check.id }) : undefined">
          {{ localizedWording(check.summary) }}
        </OptionalLink>
        <span v-if="!check.complete" class="warn">· {{ t('kept_checks.incomplete') }}</span>
      </p>
      <p class="note">
        <span translate="no">{{ check.name }} · {{ displayName(check.who) }}</span>
        · {{ formatDateTime(check.checked) }}
      </p>
    </div>
    <ErrorMessage :text="error" />
    <CheckProgramDialog v-if="isOfferingProgram" @close="isOfferingProgram = false" />
  </ContentSection>
</template>

<style scoped>
.offers {
  gap: 16px;
}
/* A following section draws this line itself. */
.kept-checks:not(:has(+ .topic)) {
  border-bottom: 1px solid var(--line);
}
</style>
