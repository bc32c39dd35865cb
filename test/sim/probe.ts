/**
 * A simulated probe: the production timetable, round trips, re-tests and self-checks, on simulated clocks,
 * disk and network. A crash loses everything but the disk, and may come between any two writes or actions.
 */

import { followUpTimes } from '../../common/follow-up.ts'
import type { Logger } from '../../common/log.ts'
import type { Assignment, Job, Reference } from '../../common/wire/assignment.ts'
import type { RelayConfig } from '../../probe/relay/setting.ts'
import type { AskMx } from '../../probe/runner/ask-mx.ts'
import type { Instant, SendingOutcome } from '../../probe/runner/round-trip-state.ts'
import { createRouting, type Routing } from '../../probe/runner/routing.ts'
import { RunningTests } from '../../probe/runner/running-tests.ts'
import {
  followUpOrder,
  isRelayed,
  jobOrder,
  type RunningTest,
  sequenceOrder,
  slotOrder,
  type TestOrder,
  tokenWindow,
} from '../../probe/runner/test-order.ts'
import { isStale } from '../../probe/schedule/retest.ts'
import { Sequences } from '../../probe/schedule/retest-sequences.ts'
import { SelfCheckRounds } from '../../probe/schedule/self-checks.ts'
import { Timetable } from '../../probe/schedule/timetable.ts'
import type { AfterCommit } from '../../probe/store.ts'
import { atEvent, type Events } from './events.ts'
import { MemoryDisk, openDisk, type SpoolRecord } from './journal.ts'
import { type CrashPoint, Life } from './life.ts'
import { MachineClock } from './machine-clock.ts'
import { type Carried, type CustomerMail, type Homecoming, type MailWorld, queueRetryMs } from './mail.ts'
import { type PeerNetwork, SimOwnChecks } from './own-checks.ts'
import { type Receiver, receive } from './receive.ts'
import type { ProbeSetting } from './setting.ts'

export type ProbeSurroundings = {
  events: Events
  mail: Pick<MailWorld, 'toCustomer'> & {
    toReference(nowMs: number, budgetMs: number, reaches: boolean, probeId: string): Carried
  }
  references: readonly Reference[]
  network: PeerNetwork & { askMx?: (probeId: string, address: string) => Awaited<ReturnType<AskMx>> }
  /** Whether the probe can currently send, and receive, mail. */
  uplinkWorks: (probeId: string) => boolean
  inboxWorks?: (probeId: string) => boolean
  inboxLoses?: (probeId: string) => boolean
  /** Whether the process crashes at this point. If so, the crash has already been applied. */
  dies?: (probe: SimProbe, point: CrashPoint) => boolean
  /** How long before a test's start or end another monitor triggers a self-check, or null for never. */
  selfCheckLeadMs?: () => number | null
  onBegin?: (id: string) => void
  /** Called when a message leaves the probe. */
  onMail?: (probeId: string, order: TestOrder) => void
  /** Called when mail delivery fails this message. */
  onMailFault?: (testId: string) => void
  onArrival?: (probeId: string) => void
  /** Called when a record is added to the spool. */
  onRecord: (probe: SimProbe) => void
  note: (line: () => string) => void
}

/** A process's in-memory state, and its view of the disk. */
type Process = Receiver & {
  life: Life
  timetable: Timetable
  sequences: Sequences
  controls: SelfCheckRounds
  ownChecks: SimOwnChecks
}

/** Never contacted. Only failures at a public address depend on the uplink. */
const publicAddress = '93.184.216.34'
const mailWaitsMsMax = 86_400_000
/** As in probe/schedule/scheduler.ts: the longest sleep before the wall clock is read again. */
const sleepMsMax = 10_000

export class SimProbe {
  readonly id: string
  readonly region: string
  readonly domain: ProbeSetting['domain']
  readonly clock: MachineClock
  readonly disk = new MemoryDisk('boot-1')
  assignments: readonly Assignment[] = []
  readonly #around: ProbeSurroundings
  readonly #routing: Routing
  #process: Process | null = null
  #wake = 0
  #ids = 0
  #boots = 1

  constructor({ id, domain, clock }: ProbeSetting, around: ProbeSurroundings) {
    this.id = id
    this.region = domain.region
    this.domain = domain
    this.clock = new MachineClock(clock, around.events.nowMs - 1_000_000)
    this.#around = around
    const relay = domain.relay ? ({ host: domain.relay, perHour: 1_000_000 } as RelayConfig) : undefined
    this.#routing = createRouting(`${id}@${domain.return_domain}`, relay)
    this.start()
  }

  get uptimeMs(): number {
    return this.#now().monotonicMs
  }

  get isUp(): boolean {
    return this.#process !== null
  }

  get spool(): readonly SpoolRecord[] {
    return this.disk.spool
  }

  /** No test is running, and no re-test or report is pending. */
  get isIdle(): boolean {
    if (this.#process === null) return false
    return this.disk.tripsUnderWay === 0 && this.#process.sequences.size === 0 && this.spool.length === 0
  }

  /** As in probe/schedule/tester.ts: resumes from the state on disk. */
  start(): void {
    const process = this.#newProcess()
    this.#process = process
    process.life.live(() => {
      process.controls.setReferences(this.#routing.references(this.#around.references))
      process.sequences.load(this.disk.bootId, this.#now())
      process.trips.resume()
      this.takeAssignments(this.assignments)
    })
  }

  peerChecks = () => this.#process?.ownChecks.latest() ?? { port_25: null, inbox: null }

  crash(reboot: boolean): void {
    this.#process?.life.end()
    this.#process = null
    if (reboot) this.disk.bootId = `boot-${++this.#boots}`
  }

  takeAssignments(assignments: readonly Assignment[]): void {
    this.assignments = assignments
    this.#process?.timetable.replace(assignments, this.#wallMs())
    this.#work()
  }

  /**
   * A job is recorded as accepted before it starts, so a crash in between means that it never runs
   * (probe/link/jobs.ts). A job that arrives too late is reported as not run.
   */
  startJob(job: Job, tooLate = false): void {
    const process = this.#process
    process?.life.live(() => {
      process.life.pass('job taken')
      this.#begin(process, jobOrder(this.#newId(), job), tooLate ? { refusal: { reason: 'too late' } } : {})
    })
  }

  /** Removes records that the coordinator has acknowledged. */
  settle(records: readonly SpoolRecord[]): void {
    const life = this.#process?.life
    life?.live(() => {
      life.pass('acknowledged')
      this.disk.settle(records)
      life.pass('settled')
    })
  }

  /** Skips the due slots, which the caller accounts for as passed. */
  passOver(): void {
    this.#process?.ownChecks.renew()
    this.#process?.timetable.due(this.#wallMs())
    for (const { plan } of this.assignments) this.#process?.trips.followUps.passed(plan.monitor_id)
    this.#sleep()
  }

  jumpClock(byMs: number | null): void {
    const nowMs = this.#around.events.nowMs
    if (byMs === null) this.clock.mend(nowMs)
    else this.clock.jump(nowMs, byMs)
    this.#around.events.after(sleepMsMax / 2, () => this.#work())
  }

  #newProcess(): Process {
    const { events } = this.#around
    const life = new Life((point) => this.#around.dies?.(this, point) ?? false)
    const opened = openDisk(this.disk, life)
    const sequences = new Sequences(opened.journal)
    const controls = new SelfCheckRounds()
    const unexpected = (_: object, message: string): void => {
      if (!life.isOver) throw new Error(`${this.id}: ${message}`)
    }
    const recorded = (): void => {
      life.pass('recorded')
      this.#around.onRecord(this)
    }
    const { references } = this.#around
    const ownChecks = this.#newOwnChecks(life)
    const trips: RunningTests = new RunningTests({
      ownChecks,
      ...opened,
      runtime: {
        bootId: this.disk.bootId,
        wallMs: this.#wallMs,
        monotonicMs: () => this.#now().monotonicMs,
        // Running tests set timers only after a failed disk write, which here means that the process crashed.
        setTimer: () => () => {},
      },
      runner: {
        send: (order, startedAt, { budgetMs }) => this.#send(life, order, startedAt, budgetMs),
        look: () => Promise.reject(new Error('no monitor here has a mailbox')),
      },
      clock: () => this.clock.reading(events.nowMs),
      onEnd: (test, afterCommit) => this.#ended({ sequences, controls, trips }, test, afterCommit),
      onControlWanted: (sinceMs, timeoutMs, test) => {
        if (this.#routing.grantsControl(test, { references }, this.uptimeMs))
          controls.request(sinceMs, timeoutMs)
      },
      askMx: (address) => {
        const answer = this.#around.network.askMx?.(this.id, address)
        return atEvent((done) => events.after(1000, () => life.isOver || done(answer)))
      },
      followUp: (first) => {
        const id = this.#newId()
        this.#begin({ trips }, followUpOrder(id, first))
        return id
      },
      onRecord: recorded,
      onChange: () => this.#sleep(),
      logger: { error: unexpected } as unknown as Logger,
    })
    return { ...opened, life, recorded, timetable: new Timetable(), sequences, controls, trips, ownChecks }
  }

  #newOwnChecks(life: Life): SimOwnChecks {
    const setTimer = (delayMs: number, run: () => void) => {
      let isCancelled = false
      this.#around.events.after(delayMs, () => isCancelled || life.isOver || life.live(run))
      return () => {
        isCancelled = true
      }
    }
    const { network, references } = this.#around
    const setup = { hasRelay: Boolean(this.domain.relay), hasReferences: references.length > 0 }
    return new SimOwnChecks(this.id, { monotonicMs: () => this.uptimeMs, setTimer }, network, setup)
  }

  #work(): void {
    const process = this.#process
    process?.life.live(() => {
      const { wallMs, monotonicMs } = this.#now()
      for (const { assignment, slot, slotAtMs } of process.timetable.due(wallMs)) {
        this.#begin(process, slotOrder(this.#newId(), assignment, slot, slotAtMs))
      }
      this.#startRetests(process)
      process.trips.wake(monotonicMs)
      this.#startSelfChecks(process)
      this.#sleep()
    })
  }

  #startRetests(process: Process): void {
    const { sequences, timetable } = process
    const now = this.#now()
    for (const sequence of sequences.takeDue(now.monotonicMs)) {
      const holder = timetable.assignmentOf(sequence.monitorId, now.wallMs)
      if (holder === undefined || isStale(sequence, holder.plan, now)) sequences.drop(sequence)
      else {
        this.#begin(process, sequenceOrder(this.#newId(), holder, sequence), {
          alongside: (afterCommit) => sequences.testBegun(sequence, holder.plan, now, afterCommit),
        })
      }
    }
  }

  #startSelfChecks(process: Process): void {
    const { controls } = process
    const { monotonicMs } = this.#now()
    for (let turn = controls.next(monotonicMs); turn !== undefined; turn = controls.next(monotonicMs)) {
      const { timeoutMs } = turn
      const orders = turn.references.map(
        (reference) => ({ kind: 'control', id: this.#newId(), reference, timeoutMs }) as const,
      )
      controls.started(
        orders.map(({ id }) => id),
        turn,
        monotonicMs,
      )
      for (const order of orders) this.#begin(process, order)
    }
  }

  #begin(
    { trips }: Pick<Process, 'trips'>,
    order: TestOrder,
    options: Parameters<RunningTests['begin']>[1] = {},
  ): void {
    this.#around.note(
      () => `${this.id} begins ${order.kind === 'test' ? order.cause : order.kind} ${order.id}`,
    )
    this.#around.onBegin?.(order.id)
    if (order.kind === 'test') {
      const { period_s, timeout_s } = order.plan
      const { sendS = 0, timeoutS = 0 } = followUpTimes(order.plan) ?? {}
      for (const inS of [period_s, timeout_s, sendS, timeoutS]) this.#selfCheckOfOthers(inS * 1000, timeout_s)
    }
    const routed = order.kind === 'test' ? this.#routing.test(order, this.uptimeMs).order : order
    const began = trips.begin(routed.kind === 'control' ? this.#routing.control(routed) : routed, options)
    if (!began) this.#around.note(() => `${this.id} had taken the slot of ${order.id}`)
  }

  /** Simulates another monitor requesting a self-check shortly before, so that ours must wait its turn. */
  #selfCheckOfOthers(inMs: number, timeoutS: number): void {
    const leadMs = this.#around.selfCheckLeadMs?.() ?? null
    if (leadMs === null || leadMs > inMs) return
    this.#around.events.after(inMs - leadMs, () => {
      this.#process?.controls.request(this.#now().monotonicMs, timeoutS * 1000)
      this.#sleep()
    })
  }

  #ended(
    { sequences, controls, trips }: Pick<Process, 'sequences' | 'controls' | 'trips'>,
    { order, state }: RunningTest,
    afterCommit: AfterCommit,
  ): void {
    const { ending, startedAt } = state
    this.#around.note(() => `${this.id} ends ${order.id} ${ending?.outcome}`)
    if (ending?.detail.peer_check)
      this.#around.note(() => `${this.id} peer check ${ending.detail.peer_check}`)
    if (order.kind === 'control') afterCommit(() => controls.ended(order.id, state.back !== null))
    if (order.kind === 'control' && isRelayed(order)) {
      const ended = { startedMs: startedAt.monotonicMs, returned: state.back !== null }
      afterCommit(() => trips.reportRelayed({ kind: 'control_ended', ...ended }))
    }
    if (ending === null || order.kind !== 'test') return
    const { id, cause, attempt, plan } = order
    const test = { id, monitorId: plan.monitor_id, cause, attempt, startedAt, ending }
    sequences.testEnded(test, plan, afterCommit)
  }

  /** A crash ends the SMTP dialogue, but a message that was already handed over is still delivered. */
  #send(life: Life, order: TestOrder, begunAt: Instant, budgetMs: number): PromiseLike<SendingOutcome> {
    const { events, mail, network } = this.#around
    this.#around.onMail?.(this.id, order)
    const reaches = network.sends(this.id)
    const carried: Carried =
      order.kind === 'control'
        ? mail.toReference(events.nowMs, budgetMs, reaches, this.id)
        : mail.toCustomer(this.#mailOf(order, begunAt), events.nowMs, budgetMs, reaches)
    if (carried.failure === null && !isRelayed(order)) this.#process?.ownChecks.serverAnswered()
    if (carried.fault) this.#around.onMailFault?.(order.id)
    for (const home of carried.back) events.at(home.atMs, () => this.#arrive(order, home))
    life.pass('sent')
    const startedAt = this.#now()
    const outcome = (): SendingOutcome =>
      carried.failure === null
        ? {
            kind: 'sent',
            sent: {
              startedAt,
              at: this.#now(),
              stages: [],
              detail: carried.detail ?? { address: publicAddress },
            },
          }
        : { kind: 'failed', failure: carried.failure }
    return atEvent((done) => events.at(carried.endsMs, () => life.isOver || done(outcome())))
  }

  /** If delivery fails or the probe crashes while receiving, the sender retries for a day. */
  #arrive(order: TestOrder, home: Homecoming): void {
    const { events, uplinkWorks, inboxWorks, inboxLoses } = this.#around
    if (inboxLoses?.(this.id)) return
    const process = this.#process
    const taken =
      process !== null &&
      uplinkWorks(this.id) &&
      inboxWorks?.(this.id) !== false &&
      process.life.live(() => receive(process, order.id, home, this.#now()))
    if (taken) this.#around.onArrival?.(this.id)
    if (taken || events.nowMs - home.atMs >= mailWaitsMsMax) return
    events.after(queueRetryMs, () => this.#arrive(order, home))
  }

  /** Uses a single timer: each call cancels the previous one. */
  #sleep(): void {
    const process = this.#process
    if (process === null) return
    const wakes = [process.trips.nextWakeAt(), process.sequences.nextWakeAt(), process.controls.nextWakeAt()]
    const slotAtMs = process.timetable.nextWakeAt()
    const times = wakes.filter((wake) => wake !== null).map((wake) => this.clock.trueOfMonotonic(wake))
    if (slotAtMs !== null) times.push(this.clock.trueOfWall(slotAtMs))
    const wake = ++this.#wake
    if (times.length === 0) return
    // Slightly later, so that rounding cannot wake the probe too early.
    this.#around.events.at(Math.min(...times) + 0.01, () => {
      if (wake === this.#wake && process === this.#process) this.#work()
    })
  }

  #mailOf = (order: TestOrder, startedAt: Instant): CustomerMail => ({
    tid: order.id,
    probeId: this.id,
    region: this.region,
    ...(order.kind === 'test' && { monitorId: order.plan.monitor_id }),
    window: tokenWindow(order, startedAt),
  })
  #newId = (): string => `${this.id}-${++this.#ids}`
  #wallMs = (): number => this.clock.wallMs(this.#around.events.nowMs)
  #now = (): Instant => ({
    wallMs: this.#wallMs(),
    monotonicMs: this.clock.monotonicMs(this.#around.events.nowMs),
  })
}
