/**
 * A monitor with a new target starts afresh: no result for the old target votes, passes or causes an alert
 * for the new one.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { openSession, readJobsToSend, saveEnrolment } from '../../../coordinator/store/fleet/probe-link.ts'
import { forgetProbeKey } from '../../../coordinator/store/fleet/probes.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { unpackResults } from '../../support/samples/records.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  // Exclude the probes and monitors of earlier tests.
  await api.admin`update probes set retired_at = now()`
  await api.admin`update monitors set deleted_at = now(), assign_at = null`
  monitor = await WatchedMonitor.create(api)
})
afterAll(() => api?.stop())

const newId = () => uuidv7(systemRuntime)
const shown = async () => (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body
const elsewhere = { address: 'scout@elsewhere.example' }

/** Changes the target through the API. The probes are reassigned, and each is asked to test at once. */
async function moveTo(target: object, stored = target): Promise<void> {
  const { status, body } = await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { target })
  expect([status, body.target]).toEqual([200, stored])
  while (await assignNext(monitor.context));
  await reviewAlerts(monitor.context)
}

/** Reports a result for the last job of each of these probes. */
async function answer(told: Record<string, ResultSpec>): Promise<void> {
  for (const [region, result] of Object.entries(told))
    await monitor.report(region, [{ ...result, ...(await monitor.job(region)) }])
  await monitor.evaluate()
}

const askAgain = () => api.operator('POST', `/v1/monitors/${monitor.id}/test`, {})
const back: ResultSpec = { outcome: 'ok', agoS: 0, tookS: 0 }
const lost: ResultSpec = { outcome: 'timeout', agoS: 60, tookS: 59 }

describe('a monitor whose target changes', () => {
  test('is pending again, and an address that has never passed alerts nobody', async () => {
    await moveTo(elsewhere)
    expect(await shown()).toMatchObject({
      decision: 'pending',
      decision_reason: 'no_return_yet',
      generation: 2,
    })
    await answer({ eu: lost, us: lost, ap: lost })
    expect((await shown()).verdicts.map(({ verdict }: { verdict: string }) => verdict)).toEqual([
      'fail',
      'fail',
      'fail',
    ])
    expect([await monitor.incidents(), await monitor.pages()]).toEqual([[], []])
    expect(await monitor.state()).toMatchObject({ decision: 'pending', state: { suspicion: null } })
    await askAgain()
    await answer({ eu: back })
    // The other locations' earlier losses start no confirmation, because the responder has not replied to
    // them yet.
    expect(await monitor.state()).toMatchObject({
      decision: 'up',
      state: { watched: true, suspicion: null },
    })
    expect(await monitor.pages()).toEqual([])
  })

  test('shows and counts no test of the old target, however late it is reported', async () => {
    await monitor.report('us', [{ outcome: 'timeout', agoS: 1230 }])
    await monitor.evaluate()
    const asked = await monitor.job('eu')
    expect((await monitor.state()).decision).toBe('suspected')
    await moveTo(elsewhere)
    expect((await shown()).verdicts.map(({ reason }: { reason: string }) => reason)).toEqual(
      Array(3).fill('no_test_yet'),
    )
    await monitor.report('ap', [{ outcome: 'ok', agoS: 1230 }])
    await monitor.report('eu', [{ ...back, ...asked }])
    await monitor.evaluate()
    expect(await shown()).toMatchObject({ decision: 'pending' })
    const { data } = (await api.operator('GET', `/v1/monitors/${monitor.id}/results`)).body
    expect(data).toHaveLength(3)
    expect((await api.operator('GET', `/v1/monitors/${monitor.id}/legs`)).body).toMatchObject({
      runs: 0,
      data: [],
    })
  })

  test('an incident of the old target is closed, and those who were alerted are notified', async () => {
    const incidentId = await monitor.goDown()
    await api.admin`update pages set state = 'accepted' where incident_id = ${incidentId}`
    await moveTo(elsewhere)
    expect(await monitor.incidents()).toMatchObject([
      { resolved_at: expect.any(Number), first_pass_at: null },
    ])
    expect((await monitor.events()).at(-1)).toBe('target_changed')
    expect(await monitor.pages()).toMatchObject([
      { kind: 'down' },
      {
        kind: 'resolved',
        text: expect.stringMatching(
          /^CLOSED Mail of Example \(customer\.example\) at .*: the target was changed\. Code/,
        ),
      },
    ])
    expect(await shown()).toMatchObject({ decision: 'pending', incident_id: null })
    await answer({ eu: lost, us: lost, ap: lost })
    expect(await monitor.incidents()).toHaveLength(1)
  })

  test('unsent alerts about the old target are cancelled', async () => {
    await monitor.goDown()
    await moveTo(elsewhere)
    expect(await monitor.pages()).toMatchObject([{ kind: 'down', state: 'cancelled' }])
  })

  test('a job for the old target is not given to the probe any more', async () => {
    await monitor.report('us', [{ outcome: 'timeout', agoS: 1230 }])
    await monitor.evaluate()
    const { job_id } = await monitor.job('eu')
    const waiting = () => readJobsToSend(api.database.system, monitor.probe('eu').id)
    expect(await waiting()).toMatchObject([
      { id: job_id, plan: { target: { address: 'scout@customer.example' } } },
    ])
    await moveTo(elsewhere)
    expect(await waiting()).toMatchObject([{ cause: 'test_now', plan: { target: elsewhere } }])
  })

  test('the time until its first reply is excluded from availability, and earlier time still counts', async () => {
    await api.admin`update monitor_states set watched_since = now() - interval '100 seconds'
      where monitor_id = ${monitor.id}`
    const pendingS = async () => {
      const from = new Date(Date.now() - 50_000).toISOString()
      return (await api.operator('GET', `/v1/monitors/${monitor.id}/availability?from=${from}`)).body
        .pending_s
    }
    await moveTo(elsewhere)
    await api.admin`update pending_spans set start_at = now() - interval '20 seconds'
      where monitor_id = ${monitor.id}`
    expect(await pendingS()).toBeGreaterThanOrEqual(20)
    await answer({ eu: back })
    await api.admin`update pending_spans set end_at = start_at + interval '5 seconds'
      where monitor_id = ${monitor.id} and end_at is not null`
    expect(await pendingS()).toBe(5)
  })
})

describe('the same destination', () => {
  test.each<[string, object, object?]>([
    ['with another encryption', { address: 'scout@customer.example', tls: 'required' }],
    [
      'whose domain is written otherwise',
      { address: 'scout@Customer.Example' },
      { address: 'scout@customer.example' },
    ],
    ['with the port that it had', { address: 'scout@customer.example', port: 25 }],
  ])('%s is the same target', async (_, target, stored) => {
    await monitor.goDown()
    await moveTo(target, stored)
    expect(await shown()).toMatchObject({ decision: 'down', incident_id: expect.any(String) })
  })

  test.each([
    ['another mailbox', { address: 'Scout@customer.example' }],
    ['another server', { address: 'scout@customer.example', host: 'mx2.customer.example' }],
    ['another port', { address: 'scout@customer.example', port: 2525 }],
  ])('%s is a different target', async (_, target) => {
    await moveTo(target)
    expect(await shown()).toMatchObject({ decision: 'pending' })
  })
})

describe('a message that is deferred until the deadline', () => {
  const deferred: ResultSpec = { outcome: 'deferred', agoS: 0, tookS: 0 }
  const verdictOfEu = async () =>
    (await shown()).verdicts.find(({ region }: { region: string }) => region === 'eu')
  async function passedDaysAgo(days: number) {
    await monitor.report('eu', [{ outcome: 'ok', agoS: 1230 }])
    await unpackResults(api.admin)
    await api.admin`
      update full_results set started_at = now() - ${days} * interval '1 day'
      where monitor_id = ${monitor.id} and outcome = 'ok'`
  }

  test('counts, and starts a confirmation, if the same location has passed within 30 days', async () => {
    await passedDaysAgo(29.99)
    await askAgain()
    await answer({ eu: deferred })
    expect(await verdictOfEu()).toMatchObject({ verdict: 'fail' })
    expect((await monitor.state()).decision).toBe('suspected')
  })

  test('is initial greylisting if the last pass is more than 30 days old', async () => {
    await passedDaysAgo(30.01)
    await askAgain()
    await answer({ eu: deferred })
    expect(await verdictOfEu()).toMatchObject({ verdict: 'abstain', reason: 'never_passed_greylisting' })
    expect((await monitor.state()).state).toMatchObject({ reason: 'tests_deferred', suspicion: null })
  })

  test('is initial greylisting if only the old target has passed', async () => {
    await passedDaysAgo(1)
    await moveTo(elsewhere)
    await answer({ us: back })
    await askAgain()
    await answer({ eu: deferred })
    expect(await verdictOfEu()).toMatchObject({ verdict: 'abstain', reason: 'never_passed_greylisting' })
    expect((await monitor.state()).decision).toBe('up')
  })

  test.each([
    [
      'is one where the probe has re-enrolled with another return address',
      'rt@eu.new-probes.example',
      'abstain',
      'up',
    ],
    ['is one on a new host with the same', 'rt@eu.probe.example', 'abstain', 'up'],
  ])('%s', async (_, returnAddress, verdict, decision) => {
    await passedDaysAgo(1)
    const { id } = monitor.probe('eu')
    await forgetProbeKey(monitor.sql, id)
    await saveEnrolment(monitor.sql, {
      id,
      x: `new-${id}`,
      kid: `new-${id}`,
      returnAddress,
      version: '1.0.0',
    })
    await openSession(monitor.sql, id, {
      id: newId(),
      coordinatorId: newId(),
      version: '1.0.0',
    })
    await askAgain()
    await answer({ eu: deferred })
    expect(await verdictOfEu()).toMatchObject({ verdict })
    expect((await monitor.state()).decision).toBe(decision)
  })
})

test('saving the default folder leaves an open incident open', async () => {
  const login = { host: 'imap.customer.example', port: 993, tls: 'implicit' } as const
  const target = { ...login, auth: { user: 'scout', secret: newId() } }
  const incidentId = await monitor.goDown()
  await api.admin`update monitors set kind = 'imap', target = ${api.admin.json(target)} where id = ${monitor.id}`
  const saved = { ...login, auth: { user: 'scout' }, folder: 'INBOX' }
  await moveTo(saved)
  expect(await shown()).toMatchObject({ decision: 'down', incident_id: incidentId })
})
