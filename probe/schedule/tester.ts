/**
 * Wires up everything that runs tests:
 *
 *   slots, jobs, re-tests, self-checks ─► scheduler ─► running-tests ─► send-mail ─► mail servers
 *   mail servers ─► inbox ─► match-mail ─► running-tests ─► spool
 */

import type { Logger } from '../../common/log.ts'
import { arrivalOf, sendsMail } from '../../common/monitor-types/kinds.ts'
import { isFailure } from '../../common/outcomes.ts'
import { instantNow, uuidv7 } from '../../common/runtime.ts'
import type { NotePort25 } from '../../common/smtp/try-hosts.ts'
import { isReturnAddress } from '../../common/wire/abilities.ts'
import type { Job } from '../../common/wire/assignment.ts'
import type { Abilities, Health } from '../../common/wire/results.ts'
import { type Clock, createClock } from '../clock.ts'
import type { ProbeConfig } from '../config.ts'
import { ControlLookups, type LookUp } from '../control-lookups.ts'
import { Forwards } from '../forwards/forwards.ts'
import { mailboxServers } from '../forwards/mailbox-servers.ts'
import type { OnMail } from '../inbox/inbox.ts'
import { lazyInbox } from '../inbox/lazy-inbox.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import type { Spool } from '../link/spool.ts'
import { machineTimeServers } from '../machine-time-servers.ts'
import { createPeers, type Peers } from '../peers/peers.ts'
import type { RouteCheck } from '../runner/find-routes.ts'
import type { FindServer } from '../runner/find-server.ts'
import { followJobs, type ReportProgress } from '../runner/job-progress.ts'
import { createJournal } from '../runner/journal.ts'
import { LateCopies } from '../runner/late-copies.ts'
import { type MailAccess, type MailAccessOptions, mailAccess } from '../runner/mail-access.ts'
import { createMailboxSearch } from '../runner/mailbox-search.ts'
import { createMatcher, type MailOutcome, type MatcherOptions, noteFoundLate } from '../runner/match-mail.ts'
import { createOwnChecks } from '../runner/own-checks.ts'
import { createRouting, followRouting, type MailInUse, type Routing } from '../runner/routing.ts'
import type { Runner } from '../runner/runner.ts'
import { RunningTests } from '../runner/running-tests.ts'
import {
  followUpOrder,
  isMailboxControl,
  isMailOrder,
  isRelayed,
  jobOrder,
  type RunningTest,
} from '../runner/test-order.ts'
import type { AfterCommit } from '../store.ts'
import { Sequences } from './retest-sequences.ts'
import { testRoutes } from './route-tests.ts'
import { Scheduler, type SchedulerCounts } from './scheduler.ts'
import { SelfCheckRounds } from './self-checks.ts'
import { ServerTurns } from './server-turns.ts'

export type TesterOptions = MailAccessOptions & {
  config: Pick<ProbeConfig, 'ntpServers'> & Partial<Pick<ProbeConfig, 'inbox'>>
  spool: Pick<Spool, 'put'>
  assignments: AssignmentSet
  logger: Logger
  reportProgress?: ReportProgress
  onReply?: MatcherOptions['onReply']
  /** Used while the probe's inbox is an IMAP mailbox. */
  searchInbox?: () => Promise<boolean>
  lacksReturnDomain?: () => boolean
  /** Sends the messages. Defaults to SMTP to the target's mail servers. */
  runner?: Runner
  /** Finds the routes of a target; by default from DNS and this machine's network. */
  findRoutes?: RouteCheck
  /** Finds the server that gets a test's message; by default from DNS. */
  findServer?: FindServer
  /** Makes control look-ups; by default through the resolver of the tests. */
  lookUp?: LookUp
  /** The limit on concurrent tests. Any beyond it are reported as not run. */
  testsMax?: number
}

export type TesterCounts = SchedulerCounts & { mails: Readonly<Partial<Record<MailOutcome, number>>> }

/** A probe with 10,000 monitors runs about 30 tests at once. */
const testsMaxUsual = 2000
/** If all fail together, each has a scheduled test or a confirmation, its follow-up and one more. */
const testsPerMonitorInOutage = 3
/** Route tests are limited to a quarter of the usual limit. */
const routeTestsShare = 4
/** How long shutdown waits for open sessions, so that no message is cut off midway. */
const stopMsMax = 5000

export class Tester {
  readonly #options: TesterOptions
  readonly #access: MailAccess
  readonly #sequences: Sequences
  readonly #selfChecks = new SelfCheckRounds()
  readonly #lookups: ControlLookups
  readonly #peers: Peers
  readonly #forwards: Forwards
  readonly #lateCopies = new LateCopies()
  readonly #clock: Clock
  readonly #tests: RunningTests
  readonly #scheduler: Scheduler
  readonly #testRoutes: (job: Job) => void
  readonly #progress: ReturnType<typeof followJobs> | undefined
  readonly #matcher: OnMail
  readonly #mails: Partial<Record<MailOutcome, number>> = {}
  readonly #listeners = new Set<(isRoutine: boolean) => void>()
  readonly #started = Promise.withResolvers<void>()
  #mail: MailInUse
  #routing: Routing

  constructor(options: TesterOptions) {
    const { runtime, config, identity, store, spool, assignments, logger } = options
    const { testsMax, reportProgress: report } = options
    this.#access = mailAccess({
      ...options,
      onFoundLate: (testId) => noteFoundLate(matching, testId),
      onUncounted: (testId, what) => this.#tests.dispatch(testId, { kind: 'uncounted', what }),
      onPort25Answer: () => this.#peers.checker.serverAnswered(),
    })
    const { runner, findRoutes, findServer, lookUp } = { ...this.#access, ...options }
    const returnAddress = isReturnAddress(identity.returnAddress) ? identity.returnAddress : undefined
    this.#mail = { mailSource: 'host', returnAddress, inbox: config.inbox, relay: config.relay }
    this.#routing = createRouting(returnAddress, config.relay)
    const routing = followRouting(() => this.#routing)
    const journal = createJournal({ store, bootId: runtime.bootId })
    const onRecord = (isRoutine = false) => {
      for (const callback of this.#listeners) callback(isRoutine)
    }
    this.#options = options
    this.#sequences = new Sequences(journal)
    const turns = new ServerTurns({ runtime, findServer })
    const timeServers = config.ntpServers ?? machineTimeServers(logger)
    this.#clock = createClock({ runtime, servers: timeServers, logger })
    this.#lookups = new ControlLookups({ runtime, lookUp, logger })
    this.#peers = createPeers({ ...this.#access, ...options, routing, mail: () => this.#mail })
    const trusted = { rootX: identity.rootX, probeX: identity.keyPair.x }
    // Only the host's own setting exempts a server from the address policy.
    const inbox = config.inbox?.kind === 'imap' ? config.inbox : undefined
    this.#forwards = new Forwards({
      runtime,
      assignments,
      open: (mailbox) =>
        lazyInbox(runtime, async () => {
          const { openForwardMailbox } = await import('../forwards/open-mailbox.ts')
          return openForwardMailbox(mailbox, {
            ...options,
            ...this.#access,
            inbox,
            trusted,
            onMail: this.receive,
          })
        }),
      begin: (order) => this.#tests.begin(routing.control(order)),
      logger,
    })
    this.#tests = new RunningTests({
      runtime,
      store,
      journal,
      spool,
      lacksReturnDomain: options.lacksReturnDomain,
      runner,
      askMx: this.#access.askMx,
      clock: () => this.#clock.reading(),
      onEnd: (test, afterCommit) => this.#ended(test, afterCommit),
      afterEnd: ({ order, state: { back, sent, startedAt } }) => {
        turns.ended(order.id)
        if (back !== null && isMailOrder(order))
          turns.answered(sent?.detail.address ?? '', startedAt.monotonicMs)
      },
      onControlWanted: (sinceMs, testTimeoutMs, test) => {
        if (routing.grantsControl(test, assignments.current(), runtime.monotonicMs()))
          this.#selfChecks.request(sinceMs, testTimeoutMs)
        if (test.state.course.forwarded && test.state.phase === 'out') this.#forwards.requestControl(sinceMs)
      },
      forwardMailbox: this.#forwards,
      mailboxSearch: createMailboxSearch({
        forwards: this.#forwards,
        runner,
        hasImapInbox: () => this.#mail.inbox?.kind === 'imap',
        searchInbox: options.searchInbox,
      }),
      ownChecks: createOwnChecks({
        lookups: this.#lookups,
        peers: this.#peers.checker,
        hasReferences: () => assignments.current().references.length > 0 && this.#sendsMail(),
      }),
      followUp: (first) => {
        const id = uuidv7(runtime)
        this.#scheduler.begin(followUpOrder(id, first))
        return id
      },
      onRecord,
      onChange: () => this.#scheduler.sleep(),
      logger,
    })
    const tests = this.#tests
    const sequences = this.#sequences
    const selfChecks = this.#selfChecks
    this.#scheduler = new Scheduler({
      runtime,
      assignments,
      journal,
      tests,
      sequences,
      selfChecks,
      turns,
      routing,
      testsMax: () =>
        testsMax ??
        Math.max(testsMaxUsual, testsPerMonitorInOutage * assignments.current().assignments.length),
      logger,
    })
    const routes = {
      findRoutes,
      tests,
      newId: () => uuidv7(runtime),
      isRunning: () => this.#scheduler.isRunning,
      routeTestsMax: (testsMax ?? testsMaxUsual) / routeTestsShare,
      logger,
    }
    this.#testRoutes = (job) => void testRoutes(routes, job)
    this.#progress = report && followJobs({ runtime, stateOf: (id) => tests.stateOf(id), report })
    const matching: MatcherOptions = {
      lateCopies: this.#lateCopies,
      runtime,
      store,
      journal,
      spool,
      tests,
      trusted,
      returnAddress: () => identity.returnAddress,
      forwardMailbox: mailboxServers(
        runtime,
        this.#access.resolver,
        () => assignments.current().forwardMailbox,
      ),
      takeFromPeer: this.#peers.receive,
      onOutcome: (outcome) => {
        this.#mails[outcome] = (this.#mails[outcome] ?? 0) + 1
      },
      onRecord,
      onReply: options.onReply,
      logger,
    }
    this.#matcher = createMatcher(matching)
  }

  /** Resumes the journal's tests and starts scheduling. The inbox should already be open. */
  start(): void {
    const { runtime } = this.#options
    this.#sequences.load(runtime.bootId, instantNow(runtime))
    this.#peers.start()
    this.#tests.resume()
    this.#started.resolve()
    this.#forwards.start()
    this.#scheduler.start()
    this.#clock.start()
  }

  /** Stops scheduling and lets open sessions finish. The next start resumes the rest from the journal. */
  async stop(): Promise<void> {
    this.#scheduler.stop()
    this.#clock.stop()
    this.#lookups.stop()
    this.#progress?.stop()
    this.#access.port25.stop()
    await Promise.all([this.#forwards.stop(), this.#tests.stop(stopMsMax)])
    this.#peers.stop()
  }

  /** For the tests that start from now on. Returns the ids of those that began with other settings. */
  useMail(mail: MailInUse): string[] {
    const testIds = this.#tests.reportMailChange()
    this.#mail = mail
    this.#routing = createRouting(mail.returnAddress, mail.relay, mail.obstacle)
    this.#access.useRelay(mail.relay)
    if (this.#scheduler.isRunning) this.#peers.mailChanged()
    this.#scheduler.routingChanged()
    return testIds
  }

  isRunning(testId: string): boolean {
    return this.#tests.underWay(testId) !== undefined
  }

  /**
   * Runs a confirmation at once, and other jobs in their turn. One that arrives too late is reported as not
   * run.
   */
  startJob(job: Job, startBeforeMs = Number.POSITIVE_INFINITY): void {
    const { runtime } = this.#options
    const isLate = runtime.wallMs() >= startBeforeMs
    const refusal = isLate ? { reason: 'The test request arrived after its start deadline.' } : undefined
    if (job.cause === 'routes') {
      // A late route check is dropped without a report, because the next one is due in an hour.
      if (!isLate && (this.#sendsMail() || !sendsMail(job.plan.kind))) this.#testRoutes(job)
      return
    }
    if (arrivalOf(job.plan.kind) === 'forward_mailbox') this.#forwards.jobTaken()
    const order = jobOrder(uuidv7(runtime), job)
    if (isLate || job.cause === 'confirm') this.#scheduler.begin(order, refusal)
    else
      this.#scheduler.beginInTurn(order, (testId) => {
        if (order.requested) this.#progress?.follow(job.id, testId, job.customer_id)
      })
  }

  /** Handles a message from the inbox, waiting for `start` if needed. Rejects if it could not be recorded. */
  readonly receive: OnMail = async (mail) => {
    await this.#started.promise
    return await this.#matcher(mail)
  }

  /** Calls back whenever a record is added to the spool. Returns an unsubscribe function. */
  onRecord(callback: (isRoutine: boolean) => void): () => void {
    this.#listeners.add(callback)
    return () => this.#listeners.delete(callback)
  }

  health(): Pick<
    Health,
    | 'tests_running'
    | 'clock_offset_ms'
    | 'clock_error_ms'
    | 'relay_per_hour'
    | 'forward_mailbox_problem'
    | 'peer_checks'
  > {
    const reading = this.#clock.reading()
    const { relay } = this.#mail
    return {
      tests_running: this.#tests.running('test'),
      clock_offset_ms: reading?.offsetMs ?? null,
      clock_error_ms: reading?.errorMs ?? null,
      ...(relay && { relay_per_hour: relay.perHour }),
      ...this.#forwards.health(),
      peer_checks: this.#peers.health(),
    }
  }

  abilities(): Abilities {
    const { returnAddress, relay } = this.#mail
    return {
      return_mail: returnAddress !== undefined,
      relay: relay?.host ?? null,
      relay_problem: this.#access.relay()?.problem() ?? null,
      port_25: this.#access.port25.state(),
    }
  }

  /** For other parts of the probe that connect to port 25. */
  readonly notePort25: NotePort25 = (address, what) => this.#access.port25.note(address, what)

  port25AnsweredMs(): number {
    return this.#access.port25.answeredMs()
  }

  counts(): TesterCounts {
    return { ...this.#scheduler.counts(), mails: this.#mails }
  }

  #sendsMail(): boolean {
    return this.#mail.returnAddress !== undefined && this.#mail.obstacle === undefined
  }

  /** Handles the end of a test, which may lead to a re-test or another self-check. */
  #ended({ order, state }: RunningTest, afterCommit: AfterCommit): void {
    const { ending, startedAt } = state
    if (isMailboxControl(order)) {
      afterCommit(() => this.#forwards.controlEnded(order.id, state))
      return
    }
    if (state.course.forwarded && state.back !== null) afterCommit(() => this.#forwards.forwardArrived())
    if (order.kind === 'control') afterCommit(() => this.#selfChecks.ended(order.id, state.back !== null))
    if (isRelayed(order) && !state.mailChanged) afterCommit(() => this.#relayedEnded({ order, state }))
    if (ending === null || order.kind === 'control') return
    const { id, plan } = order
    const level = isFailure(ending.outcome) ? 'info' : 'debug'
    const about = { test: id, monitor: plan.monitor_id, outcome: ending.outcome, ...ending.detail }
    if (order.kind === 'route') {
      this.#options.logger[level]({ ...about, ...order.route }, 'per-MX check ended')
    } else {
      const { cause, attempt } = order
      this.#options.logger[level]({ ...about, cause }, 'test ended')
      const test = { id, monitorId: plan.monitor_id, cause, attempt, startedAt, ending }
      this.#lateCopies.ended(id, state)
      this.#sequences.testEnded(test, plan, afterCommit)
    }
  }

  #relayedEnded({ order, state }: RunningTest): void {
    const returned = state.back !== null
    if (returned || order.kind === 'control') this.#access.relay()?.noteDelivery(returned)
    if (order.kind === 'control')
      this.#tests.reportRelayed({ kind: 'control_ended', startedMs: state.startedAt.monotonicMs, returned })
  }
}

export const createTester = (options: TesterOptions): Tester => new Tester(options)
