<script setup lang="ts">
import { FileCheck, FilePen } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatFieldNames, formLink, type CaseView } from './case-details'
import { formatTermHeading, joinParts, formatTerms } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'

/**
 * Lists the documents of a case: those that were sent (`view.reports`), and the drafts (`view.forms`) of the others. A
 * draft is `begun` once a user has written in it. A form is identified by its English name (`en`).
 */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const drafts = computed(() =>
  (view.closed ? [] : (view.forms ?? [])).filter((f) => !view.reports?.some((r) => r.form.en === f.name.en)),
)
const receivers = (receipts: { site: string }[] = []) => formatNames([...new Set(receipts.map((r) => nameOf(r.site)))])
</script>

<template>
  <ContentSection v-if="drafts.length || view.reports?.length" :title="t('cases.document.title')">
    <ul class="papers">
      <li v-for="r in view.reports?.toReversed()" :key="r.id" class="case-item">
        <FileCheck class="icon" aria-hidden="true" />
        <div>
          <p class="inline">
            <b>{{ formatTermHeading(r.form) }}</b>
            <span v-if="r.version > 1" class="tag">{{ t('cases.document.version', { n: r.version }) }}</span>
          </p>
          <p class="note">
            {{
              joinParts(
                formatMinute(r.at),
                formatTerms(r.to),
                r.receipts?.length && t('cases.document.received', { sites: receivers(r.receipts) }),
              )
            }}
          </p>
        </div>
        <RouterLink class="link" :to="formLink(view, r.form.en, { sent: r.id })">
          {{ t('action_items.view') }}
        </RouterLink>
      </li>
      <li v-for="f in drafts" :key="f.name.en" class="case-item" :class="{ second: !f.begun }">
        <FilePen class="icon" aria-hidden="true" />
        <div>
          <p class="inline">
            <component :is="f.begun ? 'b' : 'span'">{{ formatTermHeading(f.name) }}</component>
            <span v-if="f.begun" class="tag">{{ t('cases.document.draft') }}</span>
          </p>
          <p v-if="f.begun && f.missing?.length" class="note bad">
            {{ t('cases.document.missing_fields', { fields: formatFieldNames(f.missing) }) }}
          </p>
        </div>
        <RouterLink class="link" :to="formLink(view, f.name.en)">
          {{ t(f.begun ? 'cases.document.continue' : 'cases.document.start') }}
        </RouterLink>
      </li>
    </ul>
  </ContentSection>
</template>
