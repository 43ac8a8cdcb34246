<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { displayName, type CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import type { PlanTerm } from '../../cases'
import { toBeijingTime } from '../../words/format'

/** The print preview of a form. It is always Chinese, regardless of the console's language. */
defineProps<{
  /** The case that the form belongs to. Its `drill` is set for an exercise, which the title then points out. */
  view: CaseView
  /** The name of the form. */
  form: PlanTerm
  /** The recipients. */
  to: PlanTerm[]
  /** The time whose date is printed on the form. */
  at: string
  /** The text of each field, by the field's name. */
  values: Record<string, string>
  /**
   * The approval steps. `what` names a step, `who` is the user who recorded it, and `at` is unset until then. `stated`
   * names the approver if the user recorded another person's approval.
   */
  approvals?: Schemas['CaseStep'][]
  /** The names of the fields to highlight as changed. */
  changed?: string[]
}>()
const { t } = useI18n()
const day = (at: string) => toBeijingTime(at).replace(/^(\d+)-0?(\d+)-0?(\d+).*/, '$1 年 $2 月 $3 日')
</script>

<template>
  <article class="paper-sheet" lang="zh-CN">
    <h3>{{ view.drill ? '【演练】' : '' }}{{ form.zh }}</h3>
    <p class="spread">
      <span>{{ to.length ? `报：${to.map((w) => w.zh).join('、')}` : view.number }}</span>
      <time :datetime="at">{{ day(at) }}</time>
    </p>
    <dl>
      <template v-for="(value, name) in values" :key="name">
        <dt>{{ name }}</dt>
        <dd class="prose" :class="{ changed: changed?.includes(name) }">
          <template v-if="value.trim()">{{ value }}</template>
          <mark v-else>{{ t('form_field.empty') }}</mark>
        </dd>
      </template>
    </dl>
    <p class="spread">
      <span v-for="(s, i) in approvals" :key="i">
        {{ s.what.zh }}：{{ s.stated || displayName(s.who) }}
        <mark v-if="!s.at">{{ t('cases.document.unsigned') }}</mark>
      </span>
    </p>
  </article>
</template>

<style scoped>
.paper-sheet {
  display: grid;
  gap: 8px;
  padding: 28px 32px;
  border: 1px solid var(--line);
  background: var(--surface);
  font-family: FangSong, 'Songti SC', 'Noto Serif CJK SC', serif;
}
h3 {
  margin-bottom: 6px;
  font-size: 20px;
  line-height: 28px;
  font-weight: 600;
  text-align: center;
}
time {
  flex: none;
}
dl {
  display: grid;
  grid-template-columns: fit-content(10.5em) minmax(0, 1fr);
  border: solid var(--edge);
  border-width: 1px 0 0 1px;
}
dt,
dd {
  align-content: center;
  padding: 4px 8px;
  border: solid var(--edge);
  border-width: 0 1px 1px 0;
}
dt {
  text-align: center;
}
.paper-sheet dl dd {
  color: inherit;
  text-align: left;
}
.changed {
  background: var(--medium-soft);
}
mark {
  padding: 0 6px;
  border-radius: 3px;
  background: var(--critical-soft);
  color: var(--critical-text);
}
@media (max-width: 700px) {
  .paper-sheet {
    padding: 16px 12px;
  }
  dl {
    grid-template-columns: fit-content(6em) minmax(0, 1fr);
  }
  .spread {
    flex-wrap: wrap;
  }
}
</style>
