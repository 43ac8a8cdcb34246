import { computed, reactive, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { toIsolate, who, type Decision, type Group, type Verb } from './group'
import { client, take, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import { toast } from '../../toast'

/** How many groups one decision may name. */
export const bulkMax = 500

export const verbKeys = { take: 'a', false: 'f', block: 'b', note: 'n', hand: 'h', close: 'c' }

type Details = Omit<Decision, 'groups'>
export interface Host {
  address: string
  asset?: string
}
export type Deciding = ReturnType<typeof useDeciding>

/** The site's own host that a verb would drop, as far as the group tells. The node refuses others with the code confirm; asking first spares a second approval. */
function ownHost(verb: Verb, g: Group): Host | undefined {
  const address = verb === 'isolate' ? toIsolate(g) : verb === 'block' && g.attacker_inside ? g.attacker : undefined
  return address ? { address, asset: address === g.attacker ? g.attacker_asset : g.victim_asset } : undefined
}

/** Doing something about groups: at once where no words are needed, else after a question; always with a way back. */
export function useDeciding(changed: () => unknown) {
  const { t } = useI18n()
  const { run, wrong } = useAction()
  const question = shallowRef<{ verb: Verb; groups: Group[] }>()
  const left = shallowRef<{ details: Details; groups: Group[]; refused: Schemas['TriageRefusal'][] }>()
  const confirming = shallowRef<{ details: Details; groups: Group[]; hosts: Host[] }>()
  let last = Promise.resolve(true)

  /** Keys come faster than a commit; none of them is lost. */
  const inTurn = (does: () => Promise<unknown>) => (last = last.then(() => run(does)))

  async function undo(acts: Schemas['TriageReceipt'][]) {
    const { refused } = await take(client.POST('/api/v1/triage/undo', { body: { acts } }))
    changed()
    if (refused[0]) throw new Error(refused[0].text)
  }

  async function decide(details: Details, groups: Group[]) {
    const path = details.verb === 'block' || details.verb === 'isolate' || details.suppress ? '/api/v1/triage/orders' : '/api/v1/triage/acts'
    const { done, refused: all } = await take(client.POST(path, { body: { ...details, groups: groups.map((g) => g.id) } }))
    question.value = confirming.value = undefined
    const [unconfirmed, refused] = [all.filter((r) => r.code === 'confirm'), all.filter((r) => r.code !== 'confirm')]
    if (unconfirmed.length) {
      const hosts = unconfirmed.map(({ address = '', asset }) => ({ address, asset }))
      ask(
        details,
        groups.filter((g) => unconfirmed.some((r) => r.group === g.id)),
        hosts,
      )
    }
    left.value = refused.length ? { details, refused, groups: groups.filter((g) => refused.some((r) => r.group === g.id && r.code === 'held')) } : undefined
    const addresses = [...new Set(done.map((d) => d.address))]
    const what = addresses.length === 1 ? addresses[0] : t('alerts.addresses', { n: addresses.length })
    if (done.length) toast(t(`alerts.did.${details.verb}`, { n: done.length, what, who: who(details.to) }), () => undo(done))
    changed()
  }

  function ask(details: Details, groups: Group[], hosts: Host[]) {
    confirming.value = { details, groups, hosts: [...new Map(hosts.map((h) => [h.address, h])).values()] }
  }

  function dismiss() {
    question.value = confirming.value = left.value = undefined
    wrong.value = ''
  }

  return reactive({
    question,
    confirming,
    wrong,
    dismiss,
    refusal: computed(() => {
      const [first, ...others] = left.value?.refused ?? []
      if (!first) return ''
      const reason = t(`alerts.refused.${first.code}`, { who: who(first.holder), text: first.text, address: first.address })
      return others.length ? t('alerts.refused.several', { n: others.length + 1, reason }) : reason
    }),
    /** The verb that was refused only because somebody else has the groups. */
    contested: computed(() => (left.value?.groups.length ? left.value.details.verb : undefined)),
    begin(verb: Verb, groups: Group[], address?: string) {
      dismiss()
      const hosts = address ? [] : groups.flatMap((g) => ownHost(verb, g) ?? [])
      if (verb === 'false' || verb === 'note' || verb === 'hand') question.value = { verb, groups }
      else if (hosts.length) ask({ verb }, groups, hosts)
      else void inTurn(() => decide({ verb, address }, groups))
    },
    confirm: () =>
      inTurn(async () => {
        const asked = confirming.value
        if (asked) await decide({ ...asked.details, confirm: asked.hosts.map((h) => h.address) }, asked.groups)
      }),
    answer: (details: Details) => inTurn(async () => question.value && decide(details, question.value.groups)),
    insist: () => inTurn(async () => left.value && decide({ ...left.value.details, over: true }, left.value.groups)),
    undo: (group: string, act: string) => inTurn(() => undo([{ group, act }])),
  })
}
