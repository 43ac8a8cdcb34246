<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import CollectorList from './CollectorList.vue'
import HomeNetworks from './HomeNetworks.vue'
import EvidenceRetention from './EvidenceRetention.vue'
import { useCollectionSettings } from './settings'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** The collection settings of this node, for users who may change them. */
const { t } = useI18n()
const { data, error, reload } = useCollectionSettings()
</script>

<template>
  <ErrorMessage :text="error" />
  <template v-if="data">
    <ContentSection
      v-for="kind in ['sources', 'inputs'] as const"
      :key="kind"
      :title="t(`collect.${kind}.title`)"
      :note="t('collect.at_once', { node: data.node })"
    >
      <CollectorList :kind :settings="data" @changed="reload" />
    </ContentSection>
    <ContentSection :title="t('collect.home.title')" :note="t('collect.home.note')">
      <HomeNetworks :home="data.home_networks" @changed="reload" />
    </ContentSection>
    <ContentSection :title="t('collect.evidence.title')" :note="t('collect.evidence.note')">
      <EvidenceRetention :evidence="data.evidence" @changed="reload" />
    </ContentSection>
  </template>
</template>
