<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { formatTermHeading } from '../../cases'

/**
 * Selects the class of an incident from those that the site's emergency plan defines. Each item of `classes` is a
 * family whose `values` are its subclasses. A family without subclasses is offered itself. The model holds the English
 * name (`en`), which serves as the ID of a class.
 */
defineProps<{ classes?: Schemas['CaseChoice'][]; required?: boolean }>()
const chosen = defineModel<string>()
const { t } = useI18n()
</script>

<template>
  <label class="labelled">
    {{ t('cases.field.class') }}
    <select v-model="chosen" name="class" :required>
      <option v-if="!required" :value="undefined">{{ t('cases.unverified') }}</option>
      <optgroup v-for="family in classes" :key="family.name.en" :label="formatTermHeading(family.name)">
        <option v-for="c in family.values ?? [family.name]" :key="c.en" :value="c.en">
          {{ formatTermHeading(c) }}
        </option>
      </optgroup>
    </select>
  </label>
</template>
