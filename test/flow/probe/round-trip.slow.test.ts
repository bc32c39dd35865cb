import { describe, expect, it } from 'vitest'
import type { Assignment, Reference, TestPlan } from '../../../common/wire/assignment.ts'
import { TestResult } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { estimateRemoteClock, legRunOf } from '../../../coordinator/core/history/legs.ts'
import type { CurrentAssignments } from '../../../probe/link/assignments.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { assignmentOf, testPlan, uuidOf } from '../../support/probe/plans.ts'
import type { CustomerServer } from '../../support/servers/customer-server.ts'
import { ntpServer } from '../../support/servers/ntp-server.ts'

const checkResult = checker(TestResult, 'RESULT_MALFORMED')

/** All clocks of this machine are behind by this much. */
const utcAheadMs = 94_000

/** A probe with its own inbox, a time server, a customer's server and a reference server. */
async function world(order: (plan: TestPlan, nowMs: number) => Assignment[] = () => []) {
  const probe = loopbackProbe()
  const time = await ntpServer({ runtime: probe.runtime, aheadMs: utcAheadMs })
  const [customer, reference] = await Promise.all([probe.mailServer(), probe.mailServer()])
  const targetOf = (server: CustomerServer): Reference => ({
    address: 'scout@customer.example',
    host: '127.0.0.1',
    port: server.port,
  })
  const plan = testPlan({
    target: targetOf(customer),
    period_s: 600,
    timeout_s: 600,
    slow_s: 300,
    retest_wait_s: 4,
    hard_confirm_s: 10,
    open_period_s: 20,
  })
  const assignments: CurrentAssignments = {
    assignments: order(plan, probe.runtime.wallMs()),
    references: [targetOf(reference)],
    validUntilMs: Number.MAX_SAFE_INTEGER,
  }
  const options = {
    config: {
      dnsServers: ['127.0.0.1:1'],
      ntpServers: [time.address],
      allowTargets: ['127.0.0.0/8'],
    },
    assignments: { current: () => assignments, onChange: () => () => {} },
  }
  let machinery = await probe.start(options)

  const records = (kind: string) =>
    probe
      .spooled()
      .filter((record) => record.kind === kind)
      .map(({ json }) => JSON.parse(json))
  /** Waits for the record of this kind with this number, counted from 0. */
  const record = async (kind: 'result' | 'overdue' | 'late' | 'control', number = 0) => {
    for (;;) {
      const found = records(kind)[number]
      if (found !== undefined) return kind === 'result' ? checkResult(found) : found
      await probe.nextRecord()
    }
  }
  return {
    customer,
    identity: probe.identity,
    record,
    records,
    counts: () => machinery.counts(),
    health: () => machinery.health(),
    runJob: (changes: Partial<TestPlan> = {}) =>
      machinery.startJob({ id: uuidOf(77), cause: 'test_now', plan: { ...plan, ...changes } }),
    /** Simulates a process restart. */
    restart: async () => {
      await probe.stop()
      machinery = await probe.start(options)
    },
  }
}

/** For tests that should be slow or lost. The others leave room for a busy machine. */
const short = { timeout_s: 60, slow_s: 8 }

/** One assignment whose only slot is now. */
const slotNow = (plan: TestPlan, nowMs: number): Assignment[] => [
  assignmentOf({ epoch_ms: nowMs, last_slot: 0 }, { ...plan, ...short }),
]

describe('a round trip through real sockets', () => {
  it('passes with every stage timed, and sends a message that the responder accepts', async () => {
    const { customer, identity, record, runJob } = await world()
    runJob()
    const result = await record('result')
    expect(result).toMatchObject({
      outcome: 'ok',
      cause: 'job',
      detail: { via: 'smtp', address: '127.0.0.1', attempts: 1 },
    })
    const names = result.stages.map(({ name }: { name: string }) => name)
    expect(names).toEqual(['route', 'connect', 'banner', 'ehlo', 'mail', 'rcpt', 'data', 'accept', 'return'])
    expect(result.started_at).toBeLessThanOrEqual(result.sent_at)
    expect(result.stamp_at).toBeGreaterThanOrEqual(result.sent_at - 1)
    expect(result.returned_at).toBeGreaterThanOrEqual(result.stamp_at)
    expect(customer.taken[0]).toMatchObject({
      from: identity.returnAddress,
      envelopeId: `mailscout-${result.id}`,
    })
  })

  it("measures the responder's clock offset, after correcting its own clock by NTP", async () => {
    const { health, record, runJob } = await world()
    await expect.poll(() => health().clock_offset_ms).not.toBeNull()
    runJob()
    const result = await record('result')
    const run = legRunOf({ ...result, clock_error_ms: result.detail.clock_error_ms })
    expect(run.assumed).toBe(false)
    const clock = estimateRemoteClock([run])
    // A busy machine may do something else for half a second between reading two clocks.
    const interruptionMs = 500 * 20
    expect(Math.abs((clock?.offset_ms ?? 0) + utcAheadMs)).toBeLessThan(
      (clock?.error_ms ?? 0) + interruptionMs,
    )
  })

  it('is lost, passes a self-check meanwhile, and is re-tested automatically', async () => {
    const { customer, record, records } = await world(slotNow)
    customer.mode = 'swallow'
    const first = await record('result')
    expect(first).toMatchObject({ outcome: 'timeout', cause: 'slot', attempt: 1, slot: 0, rtt_ms: null })
    expect(records('overdue')).toMatchObject([{ test_id: first.id }])
    // The timeout is short: one self-check starts with the test, and a later one covers what was sent before
    // it.
    const along = await record('control')
    const later = await record('control', 1)
    expect([along, later]).toMatchObject([{ outcome: 'ok' }, { outcome: 'ok' }])
    expect(along.started_at).toBeLessThanOrEqual(first.sent_at)
    expect(later.started_at).toBeGreaterThan(first.sent_at)
    customer.mode = 'answer'
    const second = await record('result', 1)
    // A busy machine may exceed the latency threshold, which is 400 ms here.
    expect(second.outcome).toBeOneOf(['ok', 'slow'])
    expect(second).toMatchObject({ cause: 'retest', attempt: 2, first_test_id: first.id, slot: null })
    expect(second.started_at - first.finished_at).toBeGreaterThanOrEqual(3990)
  })

  it('is slow when the message is held', async () => {
    const { customer, record, runJob } = await world()
    customer.mode = 'hold'
    runJob(short)
    await record('overdue')
    await customer.release(0)
    expect(await record('result')).toMatchObject({ outcome: 'slow' })
  })

  it("is rejected with the server's response, and triggers a self-check", async () => {
    const { customer, record, runJob } = await world()
    customer.mode = 'refuse'
    runJob()
    const result = await record('result')
    expect(result).toMatchObject({ outcome: 'refused', sent_at: null, detail: { stage: 'rcpt' } })
    expect(result.detail.server_words).toContain('no such user here')
    expect(await record('control')).toMatchObject({ outcome: 'ok' })
  })

  it('is accepted at the second attempt after a 4xx', async () => {
    const { customer, record, runJob } = await world()
    customer.mode = 'defer once'
    runJob()
    const result = await record('result')
    expect(result).toMatchObject({ outcome: 'ok', detail: { attempts: 2 } })
    expect(result.stages[0].name).toBe('wait')
    expect(result.rtt_ms).toBeGreaterThanOrEqual(2990)
  })

  it('is sent once when the reply to the final dot is lost', async () => {
    const { customer, record, runJob } = await world()
    customer.mode = 'drop after dot'
    runJob()
    expect(await record('result')).toMatchObject({ outcome: 'ok' })
    expect(customer.taken).toHaveLength(1)
  })

  it('is bounced', async () => {
    const { customer, record, runJob } = await world()
    customer.mode = 'bounce'
    runJob()
    expect(await record('result')).toMatchObject({ outcome: 'bounced', detail: { dsn_status: '5.1.1' } })
  })

  it('is an echo without a responder timestamp, and passes only if the monitor allows that', async () => {
    const { customer, record, runJob } = await world()
    customer.mode = 'echo'
    runJob(short)
    runJob({ accept_echo: true })
    expect(await record('result')).toMatchObject({ outcome: 'ok', stamp_at: null })
    expect(await record('result', 1)).toMatchObject({ outcome: 'echo' })
  })

  it('is unreachable when nobody listens', async () => {
    const { customer, record, runJob } = await world()
    await customer.close()
    runJob({ timeout_s: 10 })
    const result = await record('result')
    expect(result).toMatchObject({ outcome: 'unreachable', detail: { stage: 'connect' } })
    expect(result.detail.attempts).toBeGreaterThan(1)
  })

  it('is not_run for a disallowed target address', async () => {
    const { record, runJob } = await world()
    runJob({ target: { address: 'scout@customer.example', host: '10.0.0.1', port: 25 } })
    const result = await record('result')
    expect(result).toMatchObject({ outcome: 'not_run' })
    expect(result.detail.reason).toContain('private network')
  })

  it('records a reply that arrives after the timeout, once', async () => {
    const { customer, counts, record, records, runJob } = await world()
    customer.mode = 'hold'
    runJob(short)
    const result = await record('result')
    await customer.release(0)
    await customer.release(0)
    expect(await record('late')).toMatchObject({ test_id: result.id })
    expect(counts().mails).toMatchObject({ late: 1, duplicate: 1 })
    expect(records('result')).toHaveLength(1)
  })

  it('counts a duplicate reply once', async () => {
    const { customer, record, records, runJob } = await world()
    customer.mode = 'answer twice'
    runJob()
    await record('result')
    customer.mode = 'answer'
    runJob()
    await record('result', 1)
    expect(records('result')).toHaveLength(2)
    expect(records('late')).toEqual([])
  })

  it('continues after a restart in the middle', async () => {
    const { customer, record, records, restart } = await world(slotNow)
    customer.mode = 'hold'
    await record('overdue')
    await restart()
    await customer.release(0)
    expect(await record('result')).toMatchObject({ outcome: 'slow', slot: 0 })
    expect(customer.taken).toHaveLength(1)
    expect(records('result')).toHaveLength(1)
  })
})
