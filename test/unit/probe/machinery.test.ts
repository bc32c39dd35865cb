import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import type { Assignment, Reference } from '../../../common/wire/assignment.ts'
import {
  AttemptNote,
  LateReturn,
  Overdue,
  RouteTest,
  SelfCheck,
  TestResult,
} from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import type { CurrentAssignments } from '../../../probe/link/assignments.ts'
import { createSpool } from '../../../probe/link/spool.ts'
import type { AttemptOutcome, Runner } from '../../../probe/runner/runner.ts'
import type { TestOrder } from '../../../probe/runner/test-order.ts'
import { Tester } from '../../../probe/schedule/tester.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { bounceOf, inInbox, stampedAnswer, tokenFor } from '../../support/probe/customer-mail.ts'
import { Installation } from '../../support/probe/installation.ts'
import { assignmentOf, testPlan, uuidOf } from '../../support/probe/plans.ts'
import { enrolledIdentity, noPassword, temporaryDirectory } from '../../support/probe/probe-parts.ts'

/** What the customer's mail system does with a message, and how long the reply takes. */
type Fate = { returnedAfterMs: number } | 'lost' | 'refused' | 'deferred' | 'bounced' | 'hangs'

const checks = {
  result: checker(TestResult, 'RESULT_MALFORMED'),
  overdue: checker(Overdue, 'RESULT_MALFORMED'),
  attempt: checker(AttemptNote, 'RESULT_MALFORMED'),
  late: checker(LateReturn, 'RESULT_MALFORMED'),
  control: checker(SelfCheck, 'RESULT_MALFORMED'),
  route: checker(RouteTest, 'RESULT_MALFORMED'),
}

const installation = new Installation()

/**
 * A probe with its own clock. `fate` decides what happens to messages to the customer. The reference server
 * always replies within 1 s.
 */
function probe(assignments: Assignment[], options: { references?: Reference[]; testsMax?: number } = {}) {
  const runtime = new FakeRuntime({ wallMs: Date.UTC(2026, 10, 23) - 1000 })
  const directory = temporaryDirectory()
  const identity = enrolledIdentity(installation, directory.path, runtime.wallMs())
  const store = openStore(':memory:')
  const spool = createSpool({ store, logger: silentLogger })
  onTestFinished(() => {
    store.close()
    directory.remove()
  })
  const orders: CurrentAssignments = {
    assignments,
    references: options.references ?? [],
    validUntilMs: Number.MAX_SAFE_INTEGER,
  }
  const listeners = new Set<() => void>()
  const world = {
    fate: { returnedAfterMs: 1000 } as Fate,
    sends: [] as string[],
    replies: [] as string[],
    lastId: '',
    orders,
    broken: false,
    /** For each commit of the tester, the number of messages sent before it. */
    commits: [] as number[],
    failsCommit: false,
  }
  const now = () => ({ wallMs: runtime.wallMs(), monotonicMs: runtime.monotonicMs() })
  const epochMs = runtime.wallMs() + 1000

  const runner: Runner = {
    look: async () => undefined,
    async send(order, _startedAt, { signal }): Promise<AttemptOutcome> {
      const fate: Fate = order.kind === 'control' ? { returnedAfterMs: 500 } : world.fate
      world.lastId = order.id
      world.sends.push(
        `${clock(runtime.wallMs() - epochMs)} ${order.kind === 'test' ? `${order.cause} ${order.attempt}` : 'control'}`,
      )
      if (fate === 'refused' || fate === 'deferred') {
        const text = { stages: [{ name: 'rcpt', ms: 1 }], detail: { server_words: '550 no' } }
        return { kind: 'failed', failure: { outcome: fate, permanent: fate === 'refused', ...text } }
      }
      if (fate === 'hangs') {
        await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()))
        return {
          kind: 'failed',
          failure: { outcome: 'unreachable', permanent: false, stages: [], detail: {} },
        }
      }
      if (typeof fate === 'object') runtime.setTimer(fate.returnedAfterMs, () => void returnMail(order))
      if (fate === 'bounced')
        runtime.setTimer(1000, () => void machinery.receive(inInbox(bounceOf(order.id), now())))
      return {
        kind: 'sent',
        sent: { startedAt: now(), at: now(), stages: [{ name: 'accept', ms: 2 }], detail: {} },
      }
    },
  }
  const create = () =>
    new Tester({
      runtime,
      config: { dnsServers: ['127.0.0.1:1'], ntpServers: [], allowTargets: [] },
      identity,
      passwordOf: noPassword,
      store: {
        ...store,
        transaction: (work, through) =>
          store.transaction((afterCommit) => {
            const value = work(afterCommit)
            if (world.failsCommit) throw new Error('the disk is full')
            world.commits.push(world.sends.length)
            return value
          }, through),
      },
      spool: {
        put(record) {
          if (world.broken) throw new Error('the disk is full')
          spool.put(record)
        },
      },
      assignments: {
        current: () => world.orders,
        onChange(callback) {
          listeners.add(callback)
          return () => listeners.delete(callback)
        },
      },
      runner,
      lookUp: async () => [],
      findServer: async () => ['192.0.2.25'],
      onReply: ({ id }) => world.replies.push(id),
      logger: silentLogger,
      ...(options.testsMax === undefined ? {} : { testsMax: options.testsMax }),
    })
  let machinery = create()
  const returnMail = (order: Pick<TestOrder, 'id'>) => {
    const answer = stampedAnswer(tokenFor(identity, order.id, runtime.wallMs()), runtime.wallMs())
    return machinery.receive(inInbox(`Received: by mx.customer.example\r\n${answer}`, now()))
  }
  machinery.start()

  return {
    world,
    runtime,
    returnMail,
    machinery: () => machinery,
    /** A new process on the same machine and disk. */
    restart: async (offForMs: number, earlyReturns: Pick<TestOrder, 'id'>[] = []) => {
      const stopped = machinery.stop()
      await runtime.advanceAsync(offForMs)
      await stopped
      machinery = create()
      // A reply may arrive before start-up has resumed its test.
      for (const order of earlyReturns) void returnMail(order)
      machinery.start()
    },
    newAssignments: (changed: Assignment[]) => {
      world.orders = { ...world.orders, assignments: changed }
      for (const callback of listeners) callback()
    },
    /** What would be reported to the coordinator, each record in wire format. */
    told: () =>
      spool.next({ afterSeq: 0, rowsMax: 1000, bytesMax: 1e9 }).map(({ kind, json }) => {
        const body = JSON.parse(json)
        checks[kind](body)
        return { kind, ...body }
      }),
    outcomes: () =>
      spool
        .next({ afterSeq: 0, rowsMax: 1000, bytesMax: 1e9 })
        .filter(({ kind }) => kind === 'result')
        .map(({ json }) => JSON.parse(json) as TestResult)
        .map(
          ({ cause, attempt, outcome, finished_at }) =>
            `${clock(finished_at - epochMs)} ${cause} ${attempt} ${outcome}`,
        ),
  }
}

const clock = (ms: number): string => {
  const seconds = Math.floor(ms / 1000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}

const minutes = (n: number) => n * 60_000
const plan = { period_s: 1200, timeout_s: 600, slow_s: 120 }
const ordered = (changes: Parameters<typeof assignmentOf>[1] = {}) =>
  assignmentOf({ id: uuidOf(61) }, { ...plan, ...changes })
const reference = { address: 'rt@reference.example' }

it('does not wake at the latency threshold of a test that has passed', async () => {
  const { runtime, outcomes } = probe([ordered({ slow_s: 3 })])
  await runtime.advanceAsync(3000)
  expect(outcomes()).toEqual(['0:01 slot 1 ok'])
  // Each wake-up sets the next timer.
  const setTimer = vi.spyOn(runtime, 'setTimer')
  await runtime.advanceAsync(5000)
  expect(setTimer).not.toHaveBeenCalled()
})

it.each([
  ['lost', ['10:00 slot 1 not_run', '30:00 slot 1 timeout']],
  [{ returnedAfterMs: 30_000 }, ['0:30 slot 1 ok', '20:30 slot 1 ok']],
] as const)('a test that outlasts its mail settings can only pass: %o', async (fate, expected) => {
  const { runtime, world, machinery, outcomes } = probe([ordered()])
  world.fate = fate
  await runtime.advanceAsync(10_000)
  const mail = { returnAddress: 'rt@new.example', inbox: undefined, relay: undefined }
  expect(machinery().useMail({ mailSource: 'central', ...mail })).toEqual([world.lastId])
  await runtime.advanceAsync(minutes(30))
  expect(outcomes()).toEqual(expected)
})

describe('a clock that is set back', () => {
  const everyMinute = { period_s: 60, timeout_s: 30, slow_s: 10 }

  it.each([
    { backS: 150, restarts: false },
    { backS: 3600, restarts: false },
    { backS: 150, restarts: true },
    { backS: 3600, restarts: true },
  ])('by $backS s stops no tests; with a restart: $restarts', async ({ backS, restarts }) => {
    const { runtime, told, restart, newAssignments } = probe([ordered(everyMinute)])
    await runtime.advanceAsync(minutes(5) + 10_000)
    const before = told().length
    runtime.stepWall(-backS * 1000)
    if (restarts) await restart(0)
    await runtime.advanceAsync(minutes(1))
    newAssignments([ordered(everyMinute)])
    await runtime.advanceAsync(minutes(4))
    expect(told().length - before).toBeOneOf([5, 6])
  })

  it('does not bring back the tests of a paused monitor', async () => {
    const { runtime, told } = probe([assignmentOf({ last_slot: 3 }, everyMinute)])
    await runtime.advanceAsync(minutes(5))
    runtime.stepWall(-minutes(4))
    await runtime.advanceAsync(minutes(5))
    expect(told()).toHaveLength(4)
  })
})

describe("a probe's tester", () => {
  it('runs every scheduled test and reports each round trip once', async () => {
    const { runtime, outcomes, told } = probe([ordered()])
    await runtime.advanceAsync(minutes(41))
    expect(outcomes()).toHaveLength(3)
    expect(told()[0]).toMatchObject({
      kind: 'result',
      outcome: 'ok',
      cause: 'slot',
      slot: 0,
      rtt_ms: 1000,
      stages: [
        { name: 'accept', ms: 2 },
        { name: 'return', ms: 1000 },
      ],
      detail: { via: 'smtp', responder_version: '0.1.0', attempts: 1 },
    })
  })

  it('tests again 30 s after a lost test, then every 5 min until one passes', async () => {
    const { runtime, world, outcomes } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(27))
    const before = world.sends.length
    world.fate = { returnedAfterMs: 1000 }
    await runtime.advanceAsync(minutes(60))
    const at = (m: number, s: number) => clock(minutes(m) + s * 1000)
    expect(world.sends.slice(0, before)).toEqual([
      `${at(0, 0)} slot 1`,
      `${at(10, 30)} retest 2`,
      '20:00 slot 1',
      `${at(20, 30)} open 3`,
      `${at(25, 30)} open 4`,
    ])
    expect(outcomes().slice(0, 2)).toEqual([`${at(10, 0)} slot 1 timeout`, `${at(20, 30)} retest 2 timeout`])
    const after = world.sends.slice(before)
    expect(after.map((line) => line.split(' ').slice(1).join(' '))).toEqual([
      'open 5',
      'slot 1',
      'slot 1',
      'slot 1',
    ])
  })

  it('confirms a rejection 3 min after the first test, not at once', async () => {
    const { runtime, world } = probe([ordered()])
    world.fate = 'refused'
    await runtime.advanceAsync(minutes(4))
    const [first, second] = world.sends.map((line) => line.split(' '))
    expect([first?.slice(1), second?.slice(1)]).toEqual([
      ['slot', '1'],
      ['retest', '2'],
    ])
    const secondsOf = (time: string | undefined) =>
      Number(time?.split(':')[0]) * 60 + Number(time?.split(':')[1])
    expect(secondsOf(second?.[0]) - secondsOf(first?.[0])).toBe(180)
  })

  it('reports an overdue message, and self-checks at the start, slow mark, near the deadline and end', async () => {
    const { runtime, world, told } = probe([ordered()], { references: [reference] })
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(10) + 6000)
    expect(told().map(({ kind, outcome }) => (outcome === undefined ? kind : `${kind} ${outcome}`))).toEqual([
      'control ok',
      'overdue',
      'control ok',
      'control ok',
      'result timeout',
    ])
  })

  it("passes on replies to its tests but no bounce or self-check, and keeps a slow one's hops", async () => {
    const { runtime, world, told } = probe([ordered()], { references: [reference] })
    for (const fate of [{ returnedAfterMs: 1000 }, { returnedAfterMs: minutes(3) }, 'bounced'] as const) {
      world.fate = fate
      await runtime.advanceAsync(minutes(20))
    }
    const [ok, slow, bounced] = told().filter(({ kind }) => kind === 'result')
    expect([ok.outcome, slow.outcome, bounced.outcome]).toEqual(['ok', 'slow', 'bounced'])
    expect(world.replies).toEqual([ok.id, slow.id])
    expect([ok.detail.hops, slow.detail.hops]).toMatchObject([undefined, [{ by: 'mx.customer.example' }]])
  })

  it('runs a self-check at once when a message is rejected', async () => {
    const { runtime, world, told } = probe([ordered()], { references: [reference] })
    world.fate = 'refused'
    await runtime.advanceAsync(10_000)
    expect(told().map(({ kind, outcome }) => `${kind} ${outcome}`)).toEqual(['result refused', 'control ok'])
    const [result, control] = told()
    expect(control.started_at).toBeGreaterThanOrEqual(result.started_at)
  })

  it('uses one self-check for many tests that fail together', async () => {
    const many = Array.from({ length: 50 }, (_, n) =>
      assignmentOf({ id: uuidOf(100 + n) }, { ...plan, monitor_id: uuidOf(200 + n) }),
    )
    const { runtime, world, told } = probe(many, { references: [reference] })
    world.fate = 'refused'
    await runtime.advanceAsync(12_000)
    expect(told().filter(({ kind }) => kind === 'result')).toHaveLength(50)
    expect(told().filter(({ kind }) => kind === 'control').length).toBeLessThanOrEqual(2)
  })

  it('starts a scheduled test although an earlier test of the monitor is still running', async () => {
    const { runtime, world, outcomes, machinery } = probe([ordered({ period_s: 60 })])
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(5) + 10_000)
    expect(world.sends.filter((line) => line.includes('slot'))).toHaveLength(6)
    expect(outcomes()).toHaveLength(0)
    expect(machinery().health().tests_running).toBe(6)
  })

  it('reports a bounce at once', async () => {
    const { runtime, world, told } = probe([ordered()])
    world.fate = 'bounced'
    await runtime.advanceAsync(10_000)
    expect(told()[0]).toMatchObject({
      outcome: 'bounced',
      detail: { dsn_status: '5.1.1', dsn_words: '550 5.1.1 User unknown' },
    })
  })

  it('retries a deferred message and passes', async () => {
    const { runtime, world, told } = probe([ordered()])
    world.fate = 'deferred'
    await runtime.advanceAsync(20_000)
    world.fate = { returnedAfterMs: 500 }
    await runtime.advanceAsync(30_000)
    const [deferred, accepted, result] = told()
    expect([deferred, accepted]).toMatchObject([{ failure: { outcome: 'deferred' } }, { failure: null }])
    expect(result).toMatchObject({ outcome: 'ok', rtt_ms: 30_500, detail: { attempts: 2 } })
    expect(result.stages[0]).toEqual({ name: 'wait', ms: 30_000 })
  })

  it('records a late reply once and ignores duplicates', async () => {
    const { runtime, world, told, returnMail, machinery } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(10) + 10_000)
    const result = told().find(({ kind }) => kind === 'result')
    await returnMail(result)
    await returnMail(result)
    const lates = told().filter(({ kind }) => kind === 'late')
    expect(lates).toHaveLength(1)
    expect(lates[0]).toMatchObject({ test_id: result.id, rtt_ms: expect.closeTo(minutes(10) + 10_000, -5) })
    expect(machinery().counts().mails).toEqual({ late: 1, duplicate: 1 })
    expect(told().filter(({ id }) => id === result.id)).toHaveLength(1)
  })

  it('does not accept messages that are not its own', async () => {
    const { runtime, machinery } = probe([])
    const at = { wallMs: runtime.wallMs(), monotonicMs: runtime.monotonicMs() }
    expect(await machinery().receive(inInbox('Subject: buy this\r\n\r\nnow\r\n', at))).toBe('not_ours')
    expect(machinery().counts().mails).toEqual({ foreign: 1 })
  })

  const three = [1, 2, 3].map((n) =>
    assignmentOf({ id: uuidOf(100 + n) }, { ...plan, monitor_id: uuidOf(n) }),
  )

  it('records tests that are due together in one commit, before the first message is sent', async () => {
    const { runtime, world } = probe(three)
    world.fate = 'hangs'
    await runtime.advanceAsync(2000)
    expect(world.sends).toHaveLength(3)
    expect(world.commits).toEqual([0])
  })

  it('sends none of them if that commit fails, and runs their next scheduled tests', async () => {
    const { runtime, world, outcomes, machinery } = probe(three)
    world.failsCommit = true
    await runtime.advanceAsync(2000)
    expect([world.sends, machinery().health().tests_running]).toEqual([[], 0])
    world.failsCommit = false
    await runtime.advanceAsync(minutes(21))
    expect(outcomes()).toEqual(three.map(() => '20:01 slot 1 ok'))
  })

  it('refuses a reply while it cannot be recorded, and accepts it later', async () => {
    const { runtime, world, told, returnMail } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(10_000)
    world.broken = true
    await expect(returnMail({ id: world.lastId })).rejects.toThrow('the disk is full')
    world.broken = false
    expect(told()).toEqual([])
    expect(await returnMail({ id: world.lastId })).toBe('recorded')
    expect(told()).toMatchObject([{ kind: 'result', outcome: 'ok' }])
  })

  it('writes the result a second later when the disk was full at the deadline', async () => {
    const { runtime, world, outcomes } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(9))
    world.broken = true
    await runtime.advanceAsync(minutes(2))
    expect(outcomes()).toEqual([])
    world.broken = false
    await runtime.advanceAsync(2000)
    expect(outcomes()).toEqual([expect.stringMatching(/slot 1 timeout$/)])
  })

  it('resumes after a restart: the pending reply is still awaited, and no slot runs twice', async () => {
    const { runtime, world, outcomes, restart } = probe([ordered()])
    world.fate = { returnedAfterMs: 20_000 }
    await runtime.advanceAsync(10_000)
    await restart(2000)
    await runtime.advanceAsync(minutes(1))
    expect(world.sends).toHaveLength(1)
    expect(outcomes()).toEqual([expect.stringMatching(/slot 1 ok$/)])
  })

  it('accepts a reply that arrives before start-up has resumed its test', async () => {
    const { runtime, world, outcomes, restart, machinery } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(10_000)
    await restart(1000, [{ id: world.lastId }])
    await runtime.advanceAsync(1000)
    expect(outcomes()).toEqual([expect.stringMatching(/slot 1 ok$/)])
    expect(machinery().counts().mails).toEqual({ returned: 1 })
  })

  it('starts nothing after it has been stopped', async () => {
    const { runtime, world, machinery } = probe([])
    await machinery().stop()
    machinery().startJob({ id: uuidOf(9), cause: 'confirm', plan: testPlan(plan) })
    await runtime.advanceAsync(1000)
    expect(world.sends).toEqual([])
  })

  it('keeps a pending re-test across a restart', async () => {
    const { runtime, world, restart } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(10) + 10_000)
    await restart(5000)
    await runtime.advanceAsync(30_000)
    expect(world.sends.map((line) => line.split(' ')[1])).toEqual(['slot', 'retest'])
  })

  it('reports a test as not run if a stop interrupted its SMTP dialogue', async () => {
    const { runtime, world, outcomes, restart } = probe([ordered()])
    world.fate = 'hangs'
    await runtime.advanceAsync(5000)
    await restart(6000)
    expect(outcomes()).toEqual([expect.stringMatching(/slot 1 not_run$/)])
  })

  it('reports a test from an earlier boot as not run', async () => {
    const { runtime, world, outcomes, restart } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(10_000)
    runtime.bootId = 'boot-2'
    await restart(1000)
    expect(outcomes()).toEqual([expect.stringMatching(/slot 1 not_run$/)])
  })

  it('runs a job at once, without a re-test', async () => {
    const { runtime, world, machinery, told } = probe([])
    world.fate = 'refused'
    machinery().startJob({ id: uuidOf(9), cause: 'confirm', plan: testPlan(plan) }, runtime.wallMs() + 1000)
    await runtime.advanceAsync(minutes(10))
    expect(told()).toMatchObject([{ outcome: 'refused', cause: 'job', job_id: uuidOf(9), generation: null }])
  })

  it('reports a job that came too late as not run', async () => {
    const { runtime, world, machinery, told } = probe([])
    machinery().startJob({ id: uuidOf(9), cause: 'confirm', plan: testPlan(plan) }, runtime.wallMs())
    await runtime.advanceAsync(1000)
    expect(world.sends).toEqual([])
    expect(told()).toMatchObject([{ outcome: 'not_run', job_id: uuidOf(9), detail: { attempts: 0 } }])
  })

  it('reports tests beyond its concurrency limit as not run', async () => {
    const two = [1, 2].map((n) => assignmentOf({ id: uuidOf(100 + n) }, { ...plan, monitor_id: uuidOf(n) }))
    const { runtime, world, outcomes } = probe(two, { testsMax: 1 })
    world.fate = 'lost'
    await runtime.advanceAsync(10_000)
    expect(world.sends).toHaveLength(1)
    expect(outcomes()).toEqual([expect.stringMatching(/slot 1 not_run$/)])
  })

  it('leaves capacity for others if one monitor has very many running tests', async () => {
    const loud = uuidOf(1)
    const quiet = uuidOf(2)
    const often = assignmentOf({ id: uuidOf(101) }, { ...plan, monitor_id: loud, period_s: 2 })
    const seldom = assignmentOf({ id: uuidOf(102), phase_ms: 400_000 }, { ...plan, monitor_id: quiet })
    const { runtime, world, machinery, told } = probe([often, seldom], { testsMax: 150 })
    world.fate = 'lost'
    await runtime.advanceAsync(410_000)
    expect(machinery().counts().started).toBe(101)
    const notRun = told().filter(({ outcome }) => outcome === 'not_run')
    expect(new Set(notRun.map(({ monitor_id }) => monitor_id))).toEqual(new Set([loud]))
  })

  it("gives a customer its share of the capacity, even if another's long tests use all of it", async () => {
    const slow = { period_s: 60, timeout_s: 6 * 3600, slow_s: 3600 }
    const greedy = uuidOf(901)
    const modest = uuidOf(902)
    const of = (customer_id: string, n: number, phase_ms: number) =>
      assignmentOf({ id: uuidOf(100 + n), customer_id, phase_ms }, { ...slow, monitor_id: uuidOf(n) })
    const many = [1, 2, 3, 4, 5, 6].map((n) => of(greedy, n, 0))
    const { runtime, world, told, machinery } = probe([...many, of(modest, 7, 30_000)], { testsMax: 6 })
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(3))
    const notRun = (n: number) => told().filter(({ monitor_id }) => monitor_id === uuidOf(n)).length
    expect([notRun(7), machinery().health().tests_running]).toEqual([0, 6])
    expect(told().filter(({ detail }) => detail.reason.includes('dropped this test'))).toHaveLength(3)
    await runtime.advanceAsync(minutes(1))
    expect(notRun(7)).toBe(1)
  })

  it('shares the capacity among monitors if the coordinator names no customers', async () => {
    const often = assignmentOf({ id: uuidOf(101) }, { ...plan, monitor_id: uuidOf(1), period_s: 2 })
    const { runtime, world, told, machinery } = probe([often], { testsMax: 4 })
    world.fate = 'lost'
    await runtime.advanceAsync(20_000)
    world.fate = { returnedAfterMs: 500 }
    machinery().startJob({
      id: uuidOf(9),
      cause: 'confirm',
      plan: testPlan({ ...plan, monitor_id: uuidOf(2) }),
    })
    await runtime.advanceAsync(1000)
    expect(told().filter(({ job_id }) => job_id === uuidOf(9))).toMatchObject([{ outcome: 'ok' }])
  })

  it('drops the re-test sequence of a monitor that is unassigned', async () => {
    const { runtime, world, newAssignments, machinery } = probe([ordered()])
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(10) + 10_000)
    expect(machinery().counts().pendingRetests).toBe(1)
    newAssignments([])
    await runtime.advanceAsync(minutes(2))
    expect(world.sends).toHaveLength(1)
    expect(machinery().counts().pendingRetests).toBe(0)
  })
})

describe('a server with many domains', () => {
  const count = 200
  const plans = Array.from({ length: count }, (_, n) => testPlan({ ...plan, monitor_id: uuidOf(1000 + n) }))
  const assignmentsAt = (phase_ms: number) =>
    plans.map((one, n) => assignmentOf({ id: uuidOf(2000 + n), phase_ms }, one))
  const requested = (cause: 'test_now' | 'confirm') => {
    const started = probe(assignmentsAt(minutes(19)))
    started.world.fate = 'lost'
    for (const [n, one] of plans.entries())
      started.machinery().startJob({ id: uuidOf(3000 + n), cause, plan: one })
    return started
  }

  it('gets first tests at the pace at which it answers', async () => {
    const { runtime, world, outcomes } = requested('test_now')
    await runtime.advanceAsync(10_000)
    expect(world.sends).toHaveLength(20)
    world.fate = { returnedAfterMs: 1000 }
    await runtime.advanceAsync(45_000)
    expect(outcomes().filter((line) => line.endsWith('job 1 ok'))).toHaveLength(count - 20)
  })

  it('gets confirmations at once, because alerts wait for them', () => {
    expect(requested('confirm').world.sends).toHaveLength(count)
  })

  it('gets few tests during an incident, and all of them when it has recovered', async () => {
    const { runtime, world, machinery } = probe(
      assignmentsAt(0).map((one) => ({
        ...one,
        plan: { ...one.plan, timeout_s: 20, slow_s: 10, open_period_s: 60 },
      })),
    )
    const sentInIncident = () => world.sends.filter((line) => line.includes(' open ')).length
    world.fate = 'lost'
    await runtime.advanceAsync(minutes(5))
    expect(sentInIncident()).toBeLessThan(count)
    world.fate = { returnedAfterMs: 1000 }
    await runtime.advanceAsync(minutes(2))
    expect(machinery().counts().pendingRetests).toBe(0)
  })

  it('gets no test for a monitor that was deleted while the test waited', async () => {
    const { runtime, world, newAssignments, told } = requested('test_now')
    await runtime.advanceAsync(100_000)
    const sent = world.sends.length
    newAssignments([])
    await runtime.advanceAsync(60_000)
    expect(world.sends).toHaveLength(sent)
    expect(told().filter(({ outcome }) => outcome === 'not_run')).toHaveLength(count - sent)
  })

  it('reports the requested tests that still wait when the probe stops', async () => {
    const { runtime, restart, told } = requested('test_now')
    await runtime.advanceAsync(1000)
    await restart(1000)
    expect(told().filter(({ detail }) => detail?.reason?.includes('its turn'))).toHaveLength(count - 20)
  })
})
