/**
 * Drives the running tests. Every event goes through round-trip.ts, the new state is saved, and its effects
 * are performed.
 *
 *   event ─► step ─► journal and spool, in one transaction ─► effects: send, request a self-check
 */

import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { FairShare } from '../../common/fair-share.ts'
import type { Logger } from '../../common/log.ts'
import { instantNow, type Runtime } from '../../common/runtime.ts'
import type { ClockReading } from '../clock.ts'
import type { Spool, SpoolRecord } from '../link/spool.ts'
import { FollowUps } from '../schedule/follow-ups.ts'
import { Heap } from '../schedule/heap.ts'
import { type AfterCommit, type Store, storeRetryMs } from '../store.ts'
import type { AskMx } from './ask-mx.ts'
import { attemptNoteOf } from './attempt-note.ts'
import { withAttemptTimes } from './attempt-times.ts'
import type { Journal } from './journal.ts'
import type { MailboxSearch } from './mailbox-search.ts'
import type { OwnChecks } from './own-checks.ts'
import { advanceRoundTrip, beginRoundTrip, nextWakeAt } from './round-trip.ts'
import type {
  Instant,
  Refusal,
  RoundTrip,
  RoundTripRules,
  TestEffect,
  TestEvent,
  Transition,
} from './round-trip-state.ts'
import type { Runner } from './runner.ts'
import {
  isMailboxControl,
  isMailboxOrder,
  isMailOrder,
  type MonitorOrder,
  type RouteOrder,
  type RunningTest,
  roundTripRulesOf,
  shareKeyOf,
  type TestOrder,
  targetOf,
} from './test-order.ts'
import { overdueOf, recordOf, withOwnDomainMissing } from './test-result.ts'

export type RunningTestsOptions = {
  runtime: Pick<Runtime, 'bootId' | 'wallMs' | 'monotonicMs' | 'setTimer'>
  store: Pick<Store, 'transaction'>
  journal: Journal
  spool: Pick<Spool, 'put'>
  runner: Runner
  /** The offset of the wall clock; null if it is unknown. */
  clock: () => ClockReading | null
  /** Called in the transaction that ends a test, to persist its consequences. */
  onEnd: (test: RunningTest, afterCommit: AfterCommit) => void
  /** Called once a test has ended and no longer counts as running. */
  afterEnd?: (test: RunningTest) => void
  onControlWanted: (sinceMs: number, testTimeoutMs: number, test: RunningTest) => void
  ownChecks?: OwnChecks
  lacksReturnDomain?: (() => boolean) | undefined
  /** `workedFor` never rejects. */
  forwardMailbox?: { isInTrouble(): boolean; workedFor(test: RoundTrip, sinceMs: number): Promise<boolean> }
  mailboxSearch?: MailboxSearch
  askMx?: AskMx
  /** Starts the follow-up of this test, if possible, and returns its id. */
  followUp: (first: MonitorOrder) => string
  /** A record was added to the spool. `isRoutine`: it is not urgent. */
  onRecord: (isRoutine: boolean) => void
  /** `nextWakeAt` may have changed. */
  onChange: () => void
  logger: Pick<Logger, 'error'>
}

/** A test to start. `alongside` writes in the same transaction. */
type Due = { order: TestOrder; alongside?: ((afterCommit: AfterCommit) => void) | undefined }

/** `isWait`: it is polling a mailbox, which may take minutes and can be aborted at any time. */
type Dialogue = { abort: AbortController; done: PromiseLike<void>; isWait: boolean }

/** A passed scheduled test, with an interval so long that reporting it a second later does not matter. */
const isRoutine = ({ order, state }: RunningTest): boolean =>
  order.kind === 'test' &&
  order.cause === 'slot' &&
  order.plan.period_s >= 60 &&
  state.ending?.outcome === 'ok'

export class RunningTests {
  readonly followUps: FollowUps
  readonly #options: RunningTestsOptions
  readonly #tests = new Map<string, RunningTest>()
  readonly #byMonitor = new Map<string, RunningTest[]>()
  readonly #queue = new Heap<string>()
  readonly #dialogues = new Map<string, Dialogue>()
  readonly #retries = new Set<() => void>()
  /** Self-checks are exempt from these limits, so no customer can keep the probe from checking itself. */
  readonly #places = { test: new FairShare<string>(), route: new FairShare<string>() }
  readonly #stop = new AbortController()
  #stopped = false

  constructor(options: RunningTestsOptions) {
    this.#options = options
    this.followUps = new FollowUps({
      start: options.followUp,
      isRunning: (id) => this.#tests.has(id),
      dispatch: (id, event) => this.dispatch(id, event),
      isForwardMailboxInTrouble: () => options.forwardMailbox?.isInTrouble() ?? false,
    })
  }

  running(kind: 'test' | 'route'): number {
    return this.#places[kind].size
  }

  /**
   * Whether this order fits within the limit of `placesMax` running tests of its kind. At the limit, a test
   * of a customer that exceeds its share is ended as not run.
   */
  makeRoom(order: MonitorOrder | RouteOrder, placesMax: number): boolean {
    const places = this.#places[order.kind]
    if (places.size < placesMax) return true
    const displaced = places.displacedBy(shareKeyOf(order))
    if (displaced === undefined) return false
    const reason = 'The probe was at capacity and dropped this test for a customer with fewer tests running.'
    this.dispatch(displaced, { kind: 'refuse', refusal: { reason } })
    return true
  }

  testsOf(monitorId: string): number {
    return this.#byMonitor.get(monitorId)?.length ?? 0
  }

  stateOf(id: string): RunningTest['state'] | undefined {
    return this.#tests.get(id)?.state
  }

  underWay(id: string): Readonly<RunningTest> | undefined {
    return this.#tests.get(id)
  }

  /**
   * Records a test, then starts it, or reports it as not run with the reason in `refusal`. `alongside` writes
   * in the same transaction. Returns false if the slot was already taken. If the store throws, the error
   * propagates and nothing has started.
   */
  begin(
    order: TestOrder,
    options: { refusal?: Refusal | undefined; alongside?: (afterCommit: AfterCommit) => void } = {},
  ): boolean {
    return this.beginAll([{ order, alongside: options.alongside }], () => options.refusal) === 1
  }

  /**
   * Like `begin`, for tests that are due together. They share one commit, and so one disk sync. `refusalOf`
   * is then called for each test whose slot was free, after the earlier ones have been added. Returns the
   * number of those tests.
   */
  beginAll<T extends Due>(due: readonly T[], refusalOf: (one: T) => Refusal | undefined): number {
    if (due.length === 0) return 0
    const { store, journal, onChange } = this.#options
    const firsts = due.map((one) => ({ one, first: beginRoundTrip(this.#rulesOf(one.order), this.#now()) }))
    const began = store.transaction((afterCommit) =>
      firsts.filter(({ one, first }) => {
        const isFree = journal.begin({ order: one.order, state: first.state })
        if (isFree) one.alongside?.(afterCommit)
        return isFree
      }),
    )
    for (const { one, first } of began) {
      const refusal = refusalOf(one)
      const test = this.#add({ order: one.order, state: first.state })
      if (refusal === undefined) this.#perform(test, first.effects)
      else this.dispatch(one.order.id, { kind: 'refuse', refusal })
    }
    onChange()
    return began.length
  }

  resume(): void {
    const { journal, runtime } = this.#options
    for (const { order, state, bootId } of journal.underWay()) {
      this.#add({ order, state })
      this.dispatch(order.id, { kind: 'resume', sameBoot: bootId === runtime.bootId })
    }
  }

  /** Applies an event to a test. If the write fails, it is retried a second later. */
  dispatch(id: string, event: TestEvent): void {
    if (this.#stopped) return
    try {
      this.take(id, event)
    } catch (error) {
      this.#options.logger.error(
        { trip: id, event: event.kind },
        `the journal cannot be written: ${errorMessage(error)}`,
      )
      const cancel = this.#options.runtime.setTimer(storeRetryMs, () => {
        this.#retries.delete(cancel)
        this.dispatch(id, event)
      })
      this.#retries.add(cancel)
    }
  }

  /** Like `dispatch`, but throws if the write fails. For callers that can report the failure. */
  take(id: string, event: TestEvent): void {
    if (this.#stopped) throw new MailscoutError('NOT_READY', 'The probe is stopping: try again later')
    const test = this.#tests.get(id)
    if (test === undefined) return
    const next = advanceRoundTrip(test.state, event, this.#now())
    const note = attemptNoteOf(test.order, test.state, next.state)
    if (next.state !== test.state) this.#write(test, next, note)
    if (next.state.phase === 'over') this.#remove(test)
    else this.#schedule(test)
    this.#perform(test, next.effects)
    if (note || next.effects.some(({ kind }) => kind === 'report_result' || kind === 'report_overdue'))
      this.#options.onRecord(isRoutine(test))
    if (next.state.phase === 'over') this.#options.afterEnd?.(test)
    this.#options.onChange()
  }

  reportRelayed(event: TestEvent): void {
    for (const { order, state } of [...this.#tests.values()])
      if (state.course.relayed) this.dispatch(order.id, event)
  }

  /** Returns the ids of the tests that it concerns. */
  reportMailChange(): string[] {
    const ids = [...this.#tests.values()].flatMap(({ order }) => (isMailOrder(order) ? order.id : []))
    for (const id of ids) this.dispatch(id, { kind: 'mail_changed' })
    return ids
  }

  /** Sends a timer event to every test that is due. */
  wake(nowMs: number): void {
    for (let id = this.#queue.popDue(nowMs); id !== undefined; id = this.#queue.popDue(nowMs)) {
      const test = this.#tests.get(id)
      const wakeAt = test === undefined ? null : nextWakeAt(test.state)
      if (wakeAt !== null && wakeAt <= nowMs) this.dispatch(id, { kind: 'timer' })
    }
  }

  /** Drops the entries of ended tests, each of which would otherwise wake the process for nothing. */
  nextWakeAt(): number | null {
    for (let first = this.#queue.peek(); first !== undefined; first = this.#queue.peek()) {
      if (this.#tests.has(first.value)) return first.atMs
      this.#queue.popDue(first.atMs)
    }
    return null
  }

  /** Gives open sessions `waitMs` to finish, then aborts them. Running tests stay in the journal. */
  async stop(waitMs: number): Promise<void> {
    this.#stop.abort()
    const dialogues = [...this.#dialogues.values()]
    for (const { abort, isWait } of dialogues) if (isWait) abort.abort()
    const cancel = this.#options.runtime.setTimer(waitMs, () => {
      for (const { abort } of dialogues) abort.abort()
    })
    await Promise.all(dialogues.map(({ done }) => done))
    cancel()
    this.#stopped = true
    for (const cancelRetry of this.#retries) cancelRetry()
  }

  /** The in-memory state changes only once the new state is durable. */
  #write(test: RunningTest, next: Transition, note?: SpoolRecord): void {
    const { store, journal, spool, clock, onEnd, runtime, lacksReturnDomain } = this.#options
    const { order } = test
    // After a power failure, a test without a reply counts as not run anyway, so its progress needs no fsync.
    const through = next.state.phase === 'over' || next.state.back !== null ? 'power' : 'process'
    store.transaction((afterCommit) => {
      afterCommit(() => {
        test.state = next.state
      })
      if (order.kind === 'test' && next.effects.some(({ kind }) => kind === 'report_overdue')) {
        spool.put({ kind: 'overdue', id: order.id, body: overdueOf(order, next.state, this.#now().wallMs) })
      }
      if (note !== undefined) spool.put(note)
      if (next.state.phase !== 'over') return journal.save(order.id, next.state)
      const ended = { order, state: next.state }
      const timed = order.kind === 'test' ? withAttemptTimes(ended, this.#ofMonitor(order)) : ended
      const reported = lacksReturnDomain?.() ? withOwnDomainMissing(timed) : timed
      if (!isMailboxControl(order)) spool.put(recordOf(reported, clock(), runtime.bootId))
      journal.end(order.id, next.state.back !== null, this.#now().wallMs)
      onEnd(ended, afterCommit)
    }, through)
  }

  #perform(test: RunningTest, effects: readonly TestEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'send') this.#send(test, effect.attempt, effect.budgetMs)
      if (effect.kind === 'look') this.#look(test, effect.budgetMs)
      if (effect.kind === 'search') void this.#search(test, effect.isAwaited)
      if (effect.kind === 'ask_mx') this.#askMx(test, effect.budgetMs)
      if (effect.kind === 'follow_up') this.followUps.due(test, this.#now().monotonicMs)
      if (effect.kind === 'check_mailbox') void this.#checkMailbox(test, effect.sinceMs)
      if (effect.kind === 'self_check')
        this.#options.onControlWanted(effect.sinceMs, test.state.course.timeoutMs, test)
      this.#options.ownChecks?.perform(test, effect, (event) => this.dispatch(test.order.id, event))
    }
  }

  #rulesOf(order: TestOrder): RoundTripRules {
    const { ownChecks, mailboxSearch } = this.#options
    const rules = roundTripRulesOf(order)
    const repeat = this.followUps.rulesFor(order, rules, this.#now().monotonicMs)
    return { ...rules, ...repeat, ...ownChecks?.rulesFor(order), ...mailboxSearch?.rulesFor(order, rules) }
  }

  async #search(test: RunningTest, isAwaited: boolean): Promise<void> {
    const isFinished = (await this.#options.mailboxSearch?.search(test)) === true
    if (isAwaited) this.dispatch(test.order.id, { kind: 'searched', isFinished })
  }

  async #checkMailbox({ order, state }: RunningTest, sinceMs: number): Promise<void> {
    const worked = await this.#options.forwardMailbox?.workedFor(state, sinceMs)
    this.dispatch(order.id, { kind: 'mailbox_checked', worked: worked === true })
  }

  /** The test does not wait for the answer. */
  #askMx(test: RunningTest, deadlineMs: number): void {
    const { order } = test
    const { askMx, ownChecks } = this.#options
    if (!isMailOrder(order)) return
    const checkPeers = async () => await ownChecks?.checkPort25(test)
    void askMx?.(targetOf(order).address, { deadlineMs, signal: this.#stop.signal, checkPeers }).then(
      (answer) => {
        if (answer !== undefined) this.dispatch(order.id, { kind: 'mx_answered', answer })
      },
    )
  }

  #send({ order, state }: RunningTest, attempt: number, budgetMs: number): void {
    const abort = new AbortController()
    const done = this.#options.runner
      .send(order, state.startedAt, { budgetMs, signal: abort.signal })
      .then((outcome) => {
        this.#dialogues.delete(order.id)
        // Ignore the failure of a session that we aborted ourselves. A message that may have gone out still
        // counts.
        if (abort.signal.aborted && outcome.kind === 'failed') return
        if (outcome.kind === 'failed') this.#options.ownChecks?.attemptFailed(order, outcome.failure)
        const isLast = outcome.kind === 'failed' && this.followUps.givesUp(order, outcome.failure)
        this.dispatch(order.id, { ...outcome, attempt, ...(isLast && { isLast }) })
      })
    this.#dialogues.set(order.id, { abort, done, isWait: false })
  }

  #look({ order, state }: RunningTest, budgetMs: number): void {
    if (!isMailboxOrder(order) || this.#stop.signal.aborted) return
    const abort = new AbortController()
    const how = { budgetMs, signal: abort.signal, startedAt: state.startedAt }
    const done = this.#options.runner.look(order, how).then((outcome) => {
      this.#dialogues.delete(order.id)
      if (outcome !== undefined && !abort.signal.aborted) this.dispatch(order.id, outcome)
    })
    this.#dialogues.set(order.id, { abort, done, isWait: true })
  }

  #add(test: RunningTest): RunningTest {
    const { order } = test
    this.#tests.set(order.id, test)
    if (order.kind !== 'control') this.#places[order.kind].add(shareKeyOf(order), order.id)
    if (order.kind === 'test') this.#setOfMonitor(order, [...this.#ofMonitor(order), test])
    this.#schedule(test)
    return test
  }

  #remove({ order, state }: RunningTest): void {
    this.#tests.delete(order.id)
    if (order.kind !== 'control') this.#places[order.kind].delete(shareKeyOf(order), order.id)
    this.#dialogues.get(order.id)?.abort.abort()
    if (order.kind === 'test')
      this.#setOfMonitor(
        order,
        this.#ofMonitor(order).filter((other) => other.order.id !== order.id),
      )
    this.followUps.ended({ order, state })
    this.#options.ownChecks?.testEnded({ order, state })
  }

  #ofMonitor({ plan }: MonitorOrder): RunningTest[] {
    return this.#byMonitor.get(plan.monitor_id) ?? []
  }

  #setOfMonitor({ plan }: MonitorOrder, tests: RunningTest[]): void {
    if (tests.length > 0) this.#byMonitor.set(plan.monitor_id, tests)
    else this.#byMonitor.delete(plan.monitor_id)
  }

  /** Stale queue entries may remain. `wake` ignores them. */
  #schedule({ order, state }: RunningTest): void {
    const wakeAt = nextWakeAt(state)
    if (wakeAt !== null) this.#queue.push(wakeAt, order.id)
  }

  #now(): Instant {
    return instantNow(this.#options.runtime)
  }
}
