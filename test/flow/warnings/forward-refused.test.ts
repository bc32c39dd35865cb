/** Forwards that bounce while the mailbox takes the probes' control messages. */
import { expect, onTestFinished, test } from 'vitest'
import type { ForwardRefusal } from '../../../common/reason-codes.ts'
import { isMailboxFault } from '../../../coordinator/core/monitors/forwards/refusals.ts'
import { compareRefusals } from '../../../coordinator/flow/monitors/forwards/refusals.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { type Json, startTestApi } from '../../support/coordinator/api.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

const listed = (ip: string) => `554 5.7.1 Client host [${ip}] blocked using zen.spamhaus.org`

async function begin() {
  const api = await startTestApi()
  onTestFinished(() => api.stop())
  let agoS = 600
  /** Returns the open warnings of all monitors. */
  async function report(monitor: WatchedMonitor, result: Omit<ResultSpec, 'agoS'>): Promise<Json[]> {
    agoS -= 10
    expect(await monitor.report('eu', [{ ...result, agoS, tookS: 1, cause: 'open' }])).toEqual([])
    await compareRefusals(api.database.system)
    await monitor.reviewWarnings()
    return (await api.operator('GET', '/v1/findings?state=open&kind=forward_refused')).body.data
  }
  return {
    api,
    report,
    add: () => WatchedMonitor.create(api, { regions: ['eu'], settings: { kind: 'forward' } }),
    refuse: (monitor: WatchedMonitor, reason_code: ForwardRefusal, dsn_words: string) =>
      report(monitor, { outcome: 'not_run', detail: { stage: 'forward_mailbox', reason_code, dsn_words } }),
  }
}

test('the warning has the response, is severe only for the sender, and ends with a pass', async () => {
  const { add, refuse, report } = await begin()
  const monitor = await add()
  expect(await refuse(monitor, 'mailbox_refused', '552 Full')).toEqual([])
  expect(await refuse(monitor, 'refusal_unclear', '550 No')).toMatchObject([
    { urgency: 'normal', text: expect.stringContaining('refused: 550 No.') },
  ])
  const severe = [{ urgency: 'high', text: expect.stringContaining(listed('192.0.2.1')) }]
  expect(await refuse(monitor, 'sender_refused', listed('192.0.2.1'))).toMatchObject(severe)
  expect(await report(monitor, { outcome: 'not_run' })).toMatchObject(severe)
  expect(await report(monitor, { outcome: 'ok' })).toEqual([])
})

test("unrelated customers that are refused alike are the operator's fault", async () => {
  const { api, add, refuse } = await begin()
  await refuse(await add(), 'sender_refused', listed('192.0.2.1'))
  expect(await refuse(await add(), 'sender_refused', listed('192.0.2.1'))).toHaveLength(2)
  expect(await refuse(await add(), 'sender_refused', '550 5.7.25 No PTR for 192.0.2.2')).toHaveLength(3)
  expect(await refuse(await add(), 'sender_refused', listed('192.0.2.3'))).toMatchObject([
    { text: expect.stringContaining('No PTR') },
  ])
  await reviewInstallation(queueContextOf(api.context))
  expect(
    await api.admin`select facts->>'text' as text from findings where kind = 'forwards_refused'`,
  ).toEqual([{ text: `3 customers get the same response: ${listed('192.0.2.1')}` }])
})

test('storing a refusal does no work for the other refused monitors', async () => {
  const { api, add, refuse } = await begin()
  await refuse(await add(), 'sender_refused', listed('192.0.2.1'))
  const detail = { reason_code: 'sender_refused', dsn_words: listed('192.0.2.2') } as const
  await (await add()).report('eu', [{ outcome: 'not_run', detail, agoS: 10, tookS: 1, cause: 'open' }])
  const reviewsOfWarned = () => api.admin`
    select from finding_reviews join findings using (monitor_id) where due_at <= now()`
  expect(await reviewsOfWarned()).toHaveLength(0)
  for (const _ of ['once', 'again']) await compareRefusals(api.database.system)
  expect(await reviewsOfWarned()).toHaveLength(1)
})

test.each([
  [5, 1, false],
  [3001, 3000, false],
  [1000, 1, true],
])('of 10,000 customers, %d with %d on one server show a fault: %s', (customers, on_one_server, expected) =>
  expect(isMailboxFault({ likeness: '', response: '', customers, on_one_server, of_all: 10_000 })).toBe(
    expected,
  ),
)
