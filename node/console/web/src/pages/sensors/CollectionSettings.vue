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
      :title="t(`collection.${kind}.title`)"
      :note="t('collection.node_note', { node: data.node })"
    >
      <CollectorList :kind :settings="data" @changed="reload" />
    </ContentSection>
    <ContentSection :title="t('collection.home.title')" :note="t('collection.home.note')">
      <HomeNetworks :home="data.home_networks" @changed="reload" />
    </ContentSection>
    <ContentSection :title="t('collection.evidence.title')" :note="t('collection.evidence.note')">
      <EvidenceRetention :evidence="data.evidence" @changed="reload" />
    </ContentSection>
  </template>
</template>
