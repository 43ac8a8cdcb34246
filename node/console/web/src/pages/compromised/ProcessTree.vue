<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatLogTime } from './checks'
import type { Schemas } from '../../api/client'
import OptionalLink from '../../parts/OptionalLink.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import { hasRight } from '../../session'
import { localizedWording } from '../../words/wording'

type Process = Schemas['CompromiseStoryProcess']

/** The processes behind a host's alerts. The list has each parent before its children. */
defineProps<{ processes: Process[] }>()
const { t } = useI18n()

const actionKinds = ['connections', 'files'] as const

/** Deeper processes are not indented further, so that their commands stay readable. */
const maxIndentedDepth = 10
const indentOf = (process: Process) => `${Math.min(process.depth, maxIndentedDepth) * 16}px`

function linkOf(process: Process, finding: number) {
  const group = process.groups?.[finding] ?? process.groups?.[0]
  return group && hasRight('alerts') ? `/alerts/${group}` : undefined
}
</script>

<template>
  <details class="process-tree">
    <summary>{{ t('compromised.processes.title', { n: processes.length }) }}</summary>
    <ul>
      <li v-for="(process, i) in processes" :key="i" :style="{ marginLeft: indentOf(process) }">
        <p translate="no">
          <b>{{ process.name }}</b>
          <span class="note">{{ process.pid }} {{ process.account }}</span>
          <time v-if="process.started" class="note">{{ formatLogTime(process.started) }}</time>
        </p>
        <p v-if="process.command" class="note mono" translate="no">{{ process.command }}</p>
        <p v-if="process.decoded" class="decoded">
          <span class="tag">{{ t('compromised.processes.decoded') }}</span>
          <span class="mono" translate="no">{{ process.decoded }}</span>
        </p>
        <template v-for="kind in actionKinds" :key="kind">
          <p v-for="action in process[kind]" :key="action.target">
            <span class="tag">{{ t(`intrusion_facts.${kind}`) }}</span>
            <bdi class="mono" translate="no">{{ action.target }}</bdi>
            <time class="note">{{ formatLogTime(action.time) }}</time>
          </p>
        </template>
        <p v-for="(finding, n) in process.findings" :key="n">
          <SeverityIcon v-if="process.level" :severity="process.level" />
          <OptionalLink :to="linkOf(process, n)">{{ localizedWording(finding) }}</OptionalLink>
        </p>
      </li>
    </ul>
  </details>
</template>

<style scoped>
details {
  margin-top: 12px;
}
summary {
  color: var(--accent);
  cursor: pointer;
}
li {
  margin-top: 6px;
  padding-left: 10px;
  border-left: 2px solid var(--line);
  overflow-wrap: anywhere;
}
time {
  margin-left: 8px;
}
.decoded {
  white-space: pre-wrap;
}
a {
  text-decoration: underline;
}
b,
.tag {
  margin-right: 8px;
}
</style>
