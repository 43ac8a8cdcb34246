import { beforeEach, expect, test, vi } from 'vitest'
import { applyPlan, newProgress, undoProgress, type FalseAlarmPlan } from './false-alarm'
import { Problem } from '../../api/client'

const { post } = vi.hoisted(() => ({ post: vi.fn() }))
vi.mock('../../api/client', () => ({
  client: { POST: post },
  unwrap: (call: unknown) => call,
  Problem: class extends Error {
    constructor(readonly code: string) {
      super(code)
    }
  },
}))
vi.mock('./triage-actions', () => ({ maxBulkGroups: 2 }))
vi.mock('./group', () => ({ formatPerson: String }))
vi.mock('../../words', () => ({ i18n: { global: { t: (key: string) => key } } }))
vi.mock('../../words/format', () => ({ formatCount: String, describeError: String }))
vi.mock('../../words/server-text', () => ({ translateServerText: String }))

type Body = { groups?: string[]; acts?: { group: string }[]; add?: string[] }
const accept = async (_: string, { body }: { body: Body }) => ({
  done: body.groups?.map((group) => ({ group })),
  refused: [],
})
/** Lists the requests since the last call, each as the end of its path and what it was about. */
function takeRequests() {
  const requests = (post.mock.calls as [string, { body: Body }][]).map(([path, { body }]) =>
    [path.split('/').pop(), ...(body.groups ?? body.add ?? body.acts!.map((act) => act.group))].join(' '),
  )
  post.mockClear()
  return requests
}
const plan: FalseAlarmPlan = {
  reason: 'our\nscanner',
  mark: ['a', 'b', 'c', 'd'],
  suppress: { match: 'source', hours: 24, groups: ['a'] },
  change: { action: 'level', level: 4, list: 'local', line: 'level 7 low', replaces: 'level 7 medium' },
}
beforeEach(() => void post.mockReset().mockImplementation(accept))

test('the suppression is ordered once, and the other groups are marked in batches', async () => {
  const progress = newProgress()
  await applyPlan(plan, progress)
  expect(takeRequests()).toEqual(['acts a', 'acts b c', 'acts d', 'rule-overrides level 7 low # our scanner'])
  expect(progress.failures).toEqual([])
})

test('a failed step stops no other, a retry repeats only that step, and undo takes back all', async () => {
  const progress = newProgress()
  post.mockRejectedValueOnce(new Error('busy'))
  await applyPlan(plan, progress)
  expect(takeRequests()).toEqual(['acts a', 'acts a b', 'acts c d', 'rule-overrides level 7 low # our scanner'])
  expect(progress.failures).toEqual(['false_alarm.failed.suppress'])

  await applyPlan(plan, progress)
  expect(takeRequests()).toEqual(['acts a'])
  expect(progress.failures).toEqual([])

  await undoProgress(progress)
  expect(takeRequests()).toEqual(['undo a b', 'undo a c', 'undo d', 'rule-overrides level 7 medium'])
})

test('a step that waits for approval is no failure, and is not asked for twice', async () => {
  const progress = newProgress()
  post.mockRejectedValueOnce(new Problem('second_person', ''))
  await applyPlan(plan, progress)
  expect(progress).toMatchObject({ failures: [], pending: { suppress: 'false_alarm.awaits_approval.suppress' } })
  takeRequests()
  await applyPlan(plan, progress)
  expect(takeRequests()).toEqual([])
})
