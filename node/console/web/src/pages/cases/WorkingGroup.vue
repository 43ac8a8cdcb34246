<script setup lang="ts">
import { X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { useCaseDetails, type CaseView } from './case-details'
import { client, unwrap } from '../../api/client'
import { formatTermHeading, isStaff, formatTerms } from '../../cases'
import { useAction, useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/**
 * The roles in charge of an incident, and the members of its working group with their phone numbers. Staff of the
 * security centre can add a member by hand, or from a register: a list that the emergency plan requires the site to
 * keep.
 *
 * The roles in charge form a body. The emergency body leads during an emergency response, and the standing body at
 * other times. Roles and the names of registers (`what`) are bilingual terms of the plan.
 */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const { run, error } = useAction()

// Load the registers that have records. Failures are ignored, because a site's own plan may define neither register.
const { data: registers } = useLoad(async (call) => {
  const ids = isStaff() && !view.closed ? ['teams', 'equipment'] : []
  const results = await Promise.allSettled(
    ids.map((id) => unwrap(client.GET('/api/v1/registers/{id}', { ...call, params: { path: { id } } }))),
  )
  return results.flatMap((r) => (r.status === 'fulfilled' && r.value.records?.length ? r.value : []))
})

// `beginOwn` opens the dialog that records an event in the case, and asks for the listed fields; "?" marks an optional
// one. `enter` records an event without a dialog. `said` holds the values of the event. The last argument in
// `removeMember` names the subject of the dialog.
const addMember = () => caseDetails.beginOwn('member joined', ['name', 'duty?', 'office?', 'phone?'])
const removeMember = (name: string) => caseDetails.beginOwn('member left', [], { said: { name } }, name)

function addFromRegister(e: Event) {
  const select = e.target as HTMLSelectElement
  const [register = '', record = ''] = select.value.split(' ')
  select.value = ''
  void run(() => caseDetails.enter({ what: 'member joined', said: { register, record } }))
}
</script>

<template>
  <ContentSection :title="t('cases.working_group')" :note="t('cases.member_count', view.members?.length ?? 0)">
    <template #end>
      <button v-if="isStaff() && !view.closed" class="link" @click="addMember">
        {{ t('cases.add') }}
      </button>
    </template>
    <p v-if="view.in_charge" class="spread">
      <span class="tag">{{ t(view.in_charge.emergency ? 'cases.emergency_body' : 'cases.standing_body') }}</span>
      <span class="clip" :title="formatTerms(view.in_charge.roles)">{{ formatTerms(view.in_charge.roles) }}</span>
    </p>
    <ul v-if="view.members?.length">
      <li v-for="{ name, duty, office, phone } in view.members" :key="name" class="spread">
        <span class="second">{{ duty }}</span>
        <span class="clip">
          {{ name }}
          <span class="note">{{ office }}</span>
        </span>
        <a v-if="phone" class="link" :href="`tel:${phone}`">{{ phone }}</a>
        <button
          v-if="isStaff() && !view.closed"
          class="tool second"
          :aria-label="t('cases.action.member left')"
          :title="t('cases.action.member left')"
          @click="removeMember(name)"
        >
          <X :size="14" />
        </button>
      </li>
    </ul>
    <select
      v-if="registers?.length && !view.closed"
      name="record"
      :aria-label="t('cases.from_register')"
      @change="addFromRegister"
    >
      <option value="">{{ t('cases.from_register') }}</option>
      <optgroup v-for="r in registers" :key="r.id" :label="formatTermHeading(r.what)">
        <!-- A record is labelled with the value of its register's first field. -->
        <option v-for="record in r.records" :key="record.id" :value="`${r.id} ${record.id}`">
          {{ record.fields?.[r.fields?.[0] ?? ''] }}
        </option>
      </optgroup>
    </select>
    <ErrorMessage :text="error" />
  </ContentSection>
</template>

<style scoped>
select {
  width: 100%;
}
.clip {
  flex: 1;
}
</style>
