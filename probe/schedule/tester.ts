/** What the rest of the probe sees of the tests: starting and stopping them, jobs, mail and health. */

import { arrivalOf, sendsMail } from '../../common/monitor-types/kinds.ts'
import { instantNow, type Runtime, uuidv7 } from '../../common/runtime.ts'
import type { NotePort25 } from '../../common/smtp/try-hosts.ts'
import type { Job } from '../../common/wire/assignment.ts'
import type { Abilities, Health } from '../../common/wire/results.ts'
import type { OnMail } from '../inbox/inbox.ts'
import type { MailOutcome } from '../runner/match-mail.ts'
import { createRouting, type MailInUse } from '../runner/routing.ts'
import { jobOrder } from '../runner/test-order.ts'
import { testRoutes } from './route-tests.ts'
import type { SchedulerCounts } from './scheduler.ts'
import { createTesterParts, type TesterOptions } from './tester-parts.ts'

export type TesterCounts = SchedulerCounts & { mails: Readonly<Partial<Record<MailOutcome, number>>> }

/** How long shutdown waits for open sessions, so that no message is cut off midway. */
const stopMsMax = 5000

export class Tester {
  readonly #runtime: Runtime
  readonly #parts: ReturnType<typeof createTesterParts>

  constructor(options: TesterOptions) {
    this.#runtime = options.runtime
    this.#parts = createTesterParts(options)
  }

  /** Resumes the journal's tests and starts scheduling. The inbox should already be open. */
  start(): void {
    const { sequences, peers, tests, started, forwards, scheduler, clock } = this.#parts
    sequences.load(this.#runtime.bootId, instantNow(this.#runtime))
    peers.start()
    tests.resume()
    started.resolve()
    forwards.start()
    scheduler.start()
    clock.start()
  }

  /** Stops scheduling and lets open sessions finish. The next start resumes the rest from the journal. */
  async stop(): Promise<void> {
    const { scheduler, clock, lookups, progress, access, forwards, tests, peers } = this.#parts
    scheduler.stop()
    clock.stop()
    lookups.stop()
    progress?.stop()
    access.port25.stop()
    await Promise.all([forwards.stop(), tests.stop(stopMsMax)])
    peers.stop()
  }

  /** For the tests that start from now on. Returns the ids of those that began with other settings. */
  useMail(mail: MailInUse): string[] {
    const { tests, inUse, access, scheduler, peers } = this.#parts
    const testIds = tests.reportMailChange()
    inUse.mail = mail
    inUse.routing = createRouting(mail.returnAddress, mail.relay, mail.obstacle)
    access.useRelay(mail.relay)
    if (scheduler.isRunning) peers.mailChanged()
    scheduler.routingChanged()
    return testIds
  }

  isRunning(testId: string): boolean {
    return this.#parts.tests.underWay(testId) !== undefined
  }

  /**
   * Runs a confirmation at once, and other jobs in their turn. One that arrives too late is reported as not
   * run.
   */
  startJob(job: Job, startBeforeMs = Number.POSITIVE_INFINITY): void {
    const { canSendMail, routes, forwards, scheduler, progress } = this.#parts
    const isLate = this.#runtime.wallMs() >= startBeforeMs
    const refusal = isLate ? { reason: 'The test request arrived after its start deadline.' } : undefined
    if (job.cause === 'routes') {
      // A late route check is dropped without a report, because the next one is due in an hour.
      if (!isLate && (canSendMail() || !sendsMail(job.plan.kind))) void testRoutes(routes, job)
      return
    }
    if (arrivalOf(job.plan.kind) === 'forward_mailbox') forwards.jobTaken()
    const order = jobOrder(uuidv7(this.#runtime), job)
    if (isLate || job.cause === 'confirm') scheduler.begin(order, refusal)
    else
      scheduler.beginInTurn(order, (testId) => {
        if (order.requested) progress?.follow(job.id, testId, job.customer_id)
      })
  }

  /** Handles a message from the inbox, waiting for `start` if needed. Rejects if it could not be recorded. */
  readonly receive: OnMail = (mail) => this.#parts.receive(mail)

  /** Calls back whenever a record is added to the spool. Returns an unsubscribe function. */
  onRecord(callback: (isRoutine: boolean) => void): () => void {
    this.#parts.listeners.add(callback)
    return () => this.#parts.listeners.delete(callback)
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
    const { clock, inUse, tests, forwards, peers } = this.#parts
    const reading = clock.reading()
    const { relay } = inUse.mail
    return {
      tests_running: tests.running('test'),
      clock_offset_ms: reading?.offsetMs ?? null,
      clock_error_ms: reading?.errorMs ?? null,
      ...(relay && { relay_per_hour: relay.perHour }),
      ...forwards.health(),
      peer_checks: peers.health(),
    }
  }

  abilities(): Abilities {
    const { inUse, access } = this.#parts
    const { returnAddress, relay } = inUse.mail
    return {
      return_mail: returnAddress !== undefined,
      relay: relay?.host ?? null,
      relay_problem: access.relay()?.problem() ?? null,
      port_25: access.port25.state(),
    }
  }

  /** For other parts of the probe that connect to port 25. */
  readonly notePort25: NotePort25 = (address, what) => this.#parts.access.port25.note(address, what)

  port25AnsweredMs(): number {
    return this.#parts.access.port25.answeredMs()
  }

  counts(): TesterCounts {
    return { ...this.#parts.scheduler.counts(), mails: this.#parts.mails }
  }
}

export const createTester = (options: TesterOptions): Tester => new Tester(options)
