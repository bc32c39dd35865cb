/**
 * Starts scheduled tests, re-tests and self-checks when they are due, and jobs when they arrive, using a
 * single timer. `timetable`, `retest` and `self-checks` decide what is due.
 */

import { isDeepStrictEqual } from 'node:util'
import { hourMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { jobStartMsMax } from '../../common/limits.ts'
import type { Logger } from '../../common/log.ts'
import { testsForwardMailbox } from '../../common/monitor-types/forward-target.ts'
import { arrivalOf } from '../../common/monitor-types/kinds.ts'
import { instantNow, type Runtime, uuidv7 } from '../../common/runtime.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import type { Journal } from '../runner/journal.ts'
import type { Instant, Refusal } from '../runner/round-trip-state.ts'
import type { Routing } from '../runner/routing.ts'
import type { RunningTests } from '../runner/running-tests.ts'
import { type MonitorOrder, sequenceOrder, slotOrder } from '../runner/test-order.ts'
import { type AfterCommit, storeRetryMs } from '../store.ts'
import { isStale, type Sequence } from './retest.ts'
import type { Sequences } from './retest-sequences.ts'
import type { SelfCheckRounds } from './self-checks.ts'
import type { ServerTurns } from './server-turns.ts'
import { Timetable } from './timetable.ts'

export type SchedulerOptions = {
  runtime: Runtime
  assignments: AssignmentSet
  journal: Pick<Journal, 'prune' | 'freeFutureSlots'>
  tests: RunningTests
  sequences: Sequences
  selfChecks: SelfCheckRounds
  turns: ServerTurns
  routing: Routing
  /** The limit on concurrent tests, shared fairly among customers. Any beyond it are reported as not run. */
  testsMax: () => number
  logger: Pick<Logger, 'error'>
}

export type SchedulerCounts = {
  started: number
  refused: number
  missedSlots: number
  lateSlots: number
  pendingRetests: number
}

/**
 * The limit on concurrent tests per monitor, so that one cannot crowd out the others. In an outage, a monitor
 * with a one-minute interval and a ten-minute timeout reaches half of it: ten scheduled tests, ten at the
 * incident interval, a re-test and about 30 jobs.
 */
export const testsOfMonitorMax = 100
/** The wall clock may be stepped at any time, so it is read at least this often. */
const sleepMsMax = 10_000

export class Scheduler {
  readonly #options: SchedulerOptions
  readonly #timetable = new Timetable()
  #started = 0
  #refused = 0
  #running = false
  #prunedAtMs = Number.NEGATIVE_INFINITY
  /** When the timer fires, on the monotonic clock. */
  #wakeAtMs = Number.NaN
  #cancelWake = (): void => {}
  #endSubscription = (): void => {}

  constructor(options: SchedulerOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#running
  }

  start(): void {
    this.#running = true
    this.#endSubscription = this.#options.assignments.onChange(() => this.#takeAssignments())
    this.#takeAssignments()
  }

  stop(): void {
    const refusal = { reason: 'The probe was stopped while this test waited for its turn.' }
    for (const order of this.#options.turns.stop()) if (order.requested) this.begin(order, refusal)
    this.#running = false
    this.#endSubscription()
    this.#cancelWake()
    this.#wakeAtMs = Number.NaN
  }

  /** Self-checks may now go elsewhere. */
  routingChanged(): void {
    if (this.#running) this.#takeAssignments()
  }

  counts(): SchedulerCounts {
    const { missed: missedSlots, late: lateSlots } = this.#timetable
    const pendingRetests = this.#options.sequences.size
    return { started: this.#started, refused: this.#refused, missedSlots, lateSlots, pendingRetests }
  }

  /**
   * Starts a test, or reports it as not run with the reason in `refusal`. A test that cannot be recorded is
   * skipped, because its slot will have passed by the time the disk is repaired.
   */
  begin(order: MonitorOrder, refusal?: Refusal): void {
    try {
      this.#begin(order, { refusal })
    } catch (error) {
      this.#logUnwritten(error)
    }
  }

  /** Like `begin`, for a job that no alert waits for (server-turns.ts). */
  beginInTurn(order: MonitorOrder, onBegin: (testId: string) => void): void {
    const askedMs = this.#now().monotonicMs
    const start = () => {
      const id = this.#newId()
      const refusal = this.#refusalAfterWait(order, askedMs)
      // Nobody needs to hear of a test during an incident that did not happen, because the next one follows.
      if (refusal === undefined || order.requested) this.begin({ ...order, id }, refusal)
      onBegin(id)
      return this.#options.tests.underWay(id)?.order.id
    }
    this.#options.turns.request({ order, start })
  }

  /** A new monitor's job may arrive before its assignment, so only a long wait requires one. */
  #refusalAfterWait({ plan }: MonitorOrder, askedMs: number): Refusal | undefined {
    const { wallMs, monotonicMs } = this.#now()
    if (monotonicMs - askedMs <= jobStartMsMax) return undefined
    const current = this.#timetable.latestOf(plan.monitor_id, wallMs)
    if (isDeepStrictEqual(current?.plan.target, plan.target)) return undefined
    return { reason: 'The monitor was changed, paused or moved while this test waited for its turn.' }
  }

  /** Sets the timer for whatever is due next. Call it when that may have changed. */
  sleep(): void {
    if (!this.#running) return
    const { tests, sequences, selfChecks, runtime } = this.#options
    const { wallMs, monotonicMs } = this.#now()
    const slotAtMs = this.#timetable.nextWakeAt()
    const wakes = [tests.nextWakeAt(), sequences.nextWakeAt(), selfChecks.nextWakeAt()]
    const delays = wakes.filter((wake) => wake !== null).map((wake) => wake - monotonicMs)
    if (slotAtMs !== null) delays.push(slotAtMs - wallMs)
    const delayMs = Math.max(0, Math.min(sleepMsMax, ...delays))
    const wakeAtMs = monotonicMs + delayMs
    // Most events do not move the wake time, apart from the wall clock's sub-millisecond rounding.
    if (Math.abs(wakeAtMs - this.#wakeAtMs) < 1) return
    this.#cancelWake()
    this.#wakeAtMs = wakeAtMs
    this.#cancelWake = runtime.setTimer(delayMs, () => this.#work())
  }

  #takeAssignments(): void {
    const { assignments: orders, selfChecks, routing, runtime } = this.#options
    const { assignments, references } = orders.current()
    this.#timetable.replace(assignments, runtime.wallMs())
    const idle = routing.controlsWhenIdle && assignments.length === 0
    selfChecks.setReferences(routing.references(references), { idle })
    this.#work()
  }

  #work(): void {
    this.#wakeAtMs = Number.NaN
    if (!this.#running) return
    const { wallMs, monotonicMs } = this.#now()
    if (this.#timetable.mayHaveGoneBack(wallMs)) this.#repeatFutureSlots(wallMs)
    this.#startSlots({ wallMs, monotonicMs })
    this.#startRetests()
    this.#options.tests.wake(monotonicMs)
    this.#startSelfChecks()
    this.#prune()
    this.sleep()
  }

  /** Otherwise nothing would be tested until the clock has caught up. Ended assignments stay ended. */
  #repeatFutureSlots(nowMs: number): void {
    const { assignments, journal } = this.#options
    const open = assignments.current().assignments.filter(({ last_slot }) => last_slot === null)
    try {
      const monitorIds = open.map(({ plan }) => plan.monitor_id)
      this.#timetable.repeat(journal.freeFutureSlots(monitorIds, nowMs), nowMs)
    } catch (error) {
      this.#logUnwritten(error)
    }
  }

  #startSlots({ wallMs, monotonicMs }: Instant): void {
    const { tests, routing } = this.#options
    const slots = this.#timetable.due(wallMs)
    try {
      const due = slots.map(({ assignment, slot, slotAtMs }) =>
        routing.test(slotOrder(this.#newId(), assignment, slot, slotAtMs), monotonicMs),
      )
      tests.beginAll(due, ({ order, refusal: unrouted }) => {
        const refusal = unrouted ?? this.#makeRoom(order)
        this.#count(refusal)
        return refusal
      })
    } catch (error) {
      this.#logUnwritten(error)
    }
  }

  #startRetests(): void {
    const { sequences, turns } = this.#options
    const now = this.#now()
    for (const sequence of sequences.takeDue(now.monotonicMs)) {
      const holder = this.#timetable.assignmentOf(sequence.monitorId, now.wallMs)
      // This probe no longer has the monitor, or it was silent for so long that the slots have taken over.
      if (holder === undefined || isStale(sequence, holder.plan, now)) {
        this.#tryToWrite(sequence, () => sequences.drop(sequence))
        continue
      }
      const start = () => this.#startRetest(sequence)
      if (sequence.cause === 'retest' && !sequence.isConfirmed) start()
      else turns.request({ order: sequenceOrder(this.#newId(), holder, sequence), start })
    }
  }

  /**
   * Returns its id if it is running. The test may have waited, so it follows the assignment of this moment.
   */
  #startRetest(sequence: Sequence): string | undefined {
    const { sequences, tests } = this.#options
    if (!sequences.isCurrent(sequence)) return undefined
    const id = this.#newId()
    const now = this.#now()
    const holder = this.#timetable.assignmentOf(sequence.monitorId, now.wallMs)
    this.#tryToWrite(sequence, () => {
      if (holder === undefined) return sequences.drop(sequence)
      this.#begin(sequenceOrder(id, holder, sequence), {
        alongside: (afterCommit) => sequences.testBegun(sequence, holder.plan, now, afterCommit),
      })
    })
    return tests.underWay(id)?.order.id
  }

  #tryToWrite(sequence: Sequence, write: () => void): void {
    try {
      write()
    } catch (error) {
      this.#logUnwritten(error)
      this.#options.sequences.putBack(sequence, this.#now().monotonicMs + storeRetryMs)
    }
  }

  #startSelfChecks(): void {
    const { selfChecks, tests, routing } = this.#options
    const { monotonicMs } = this.#now()
    for (let turn = selfChecks.next(monotonicMs); turn !== undefined; turn = selfChecks.next(monotonicMs)) {
      const { references, timeoutMs } = turn
      const assignments = references.map((reference) => ({ id: this.#newId(), reference }))
      const ids = assignments.map(({ id }) => id)
      selfChecks.started(ids, turn, monotonicMs)
      for (const order of assignments) {
        try {
          tests.begin(routing.control({ kind: 'control', ...order, timeoutMs }))
        } catch (error) {
          this.#logUnwritten(error)
          selfChecks.ended(order.id, false)
        }
      }
    }
  }

  /** Propagates errors from the store. */
  #begin(
    given: MonitorOrder,
    options: { refusal?: Refusal | undefined; alongside?: (afterCommit: AfterCommit) => void },
  ): void {
    if (!this.#running) return
    const { order, refusal: unrouted } = this.#options.routing.test(given, this.#now().monotonicMs)
    const refusal = options.refusal ?? unrouted ?? this.#makeRoom(order)
    if (this.#options.tests.begin(order, { ...options, refusal })) this.#count(refusal)
  }

  #count(refusal: Refusal | undefined): void {
    if (refusal === undefined) this.#started += 1
    else this.#refused += 1
  }

  /** Makes room for this test. Returns the reason if it cannot run. */
  #makeRoom(order: MonitorOrder): Refusal | undefined {
    const { tests, assignments } = this.#options
    // A job can overtake the manifest that names a new mailbox.
    const needsMailbox = arrivalOf(order.plan.kind) === 'forward_mailbox' && order.cause !== 'job'
    if (needsMailbox && assignments.current().forwardMailbox === undefined)
      return { reason: 'There is no forward mailbox yet.' }
    if (testsForwardMailbox(order.plan, assignments.current().forwardMailbox))
      return {
        reason: 'The test address is the forward mailbox itself. Enter the address that forwards to it.',
      }
    if (tests.testsOf(order.plan.monitor_id) >= testsOfMonitorMax)
      return { reason: `This probe is already running ${testsOfMonitorMax} tests of this monitor.` }
    const testsMax = this.#options.testsMax()
    if (tests.makeRoom(order, testsMax)) return undefined
    return { reason: `This probe is already running ${testsMax} tests.` }
  }

  #prune(): void {
    const { wallMs } = this.#now()
    if (Math.abs(wallMs - this.#prunedAtMs) < hourMs) return
    this.#prunedAtMs = wallMs
    try {
      this.#options.journal.prune(wallMs)
    } catch (error) {
      this.#logUnwritten(error)
    }
  }

  #logUnwritten(error: unknown): void {
    this.#options.logger.error(`the journal cannot be written: ${errorMessage(error)}`)
  }

  #newId(): string {
    return uuidv7(this.#options.runtime)
  }

  #now(): Instant {
    return instantNow(this.#options.runtime)
  }
}
