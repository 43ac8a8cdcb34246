<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, useCaseDetails, type CaseView } from './case-details'
import type { Obligation } from './owed'
import { formatTermHeading, joinParts } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'

/** What a case has waived or left undone, and the open questions on which its deadlines depend. */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const listed = computed(() => (view.owed ?? []).filter((o) => o.state !== 'open' || o.answer))
const describeState = (o: Obligation) => joinParts(t(`incident_flow.undone.${o.state}`), displayName(o.who), o.reason)
</script>

<template>
  <ContentSection v-if="listed.length" :title="t('incident_flow.undone.title')">
    <div v-for="(o, i) in listed" :key="i" :data-owed="o.id">
      <p class="prose" :title="o.clause">{{ joinParts(formatTermHeading(o.from), formatTermHeading(o.what)) }}</p>
      <p class="spread">
        <span class="note" :class="{ bad: o.state === 'missing' }">{{ describeState(o) }}</span>
        <button v-if="o.answer" class="link" @click="caseDetails.begin(o.answer, formatTermHeading(o.what))">
          {{ t('incident_flow.undone.answer') }}…
        </button>
      </p>
    </div>
  </ContentSection>
</template>
