/** Keeps the forward mailbox open for as long as this probe tests forwards, and knows whether it works. */

import { hourMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { addressWithTag } from '../../common/mail/plus-address.ts'
import { type Runtime, uuidv7 } from '../../common/runtime.ts'
import type { ForwardMailbox } from '../../common/wire/assignment.ts'
import type { Health } from '../../common/wire/results.ts'
import type { Inbox } from '../inbox/inbox.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import type { RoundTrip } from '../runner/round-trip-state.ts'
import type { SelfCheckOrder } from '../runner/test-order.ts'
import { ControlMessages, controlTag, controlTimeoutMs } from './control-messages.ts'

type Options = {
  runtime: Runtime
  assignments: AssignmentSet
  open: (mailbox: ForwardMailbox) => Inbox
  /** Throws if the test cannot be recorded. */
  begin: (order: SelfCheckOrder) => void
  logger: Pick<Logger, 'error'>
}

type Open = { mailbox: ForwardMailbox; inbox: Inbox; controls: ControlMessages }

/** A probe without such assignments may be asked to confirm a failure, and then again. */
const afterJobMs = hourMs

export class Forwards {
  readonly #options: Options
  #open: Open | undefined
  #closing: Promise<unknown> = Promise.resolve()
  #neededUntilMs = 0
  #isRunning = false
  #endSubscription = (): void => {}

  constructor(options: Options) {
    this.#options = options
  }

  start(): void {
    this.#isRunning = true
    this.#endSubscription = this.#options.assignments.onChange(() => this.#review())
    this.#review()
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    this.#endSubscription()
    this.#review()
    await this.#closing
  }

  jobTaken(): void {
    this.#neededUntilMs = this.#options.runtime.monotonicMs() + afterJobMs
    if (this.#open === undefined) this.#review()
  }

  requestControl(sinceMs: number): void {
    this.#open?.controls.request(sinceMs)
  }

  /** Whether the mailbox can have had no part in this test's failure or delay. */
  async workedFor({ startedAt, course, back }: RoundTrip, sinceMs: number): Promise<boolean> {
    if (this.#open === undefined) return false
    const { inbox, controls } = this.#open
    const { ok, sinceWallMs } = inbox.state()
    const wasReadLate = back !== null && (!ok || sinceWallMs > startedAt.wallMs)
    const timeoutMs = back === null ? course.timeoutMs : course.slowMs
    return !wasReadLate && (await controls.worked({ startedMs: startedAt.monotonicMs, sinceMs, timeoutMs }))
  }

  async search(): Promise<boolean> {
    return (await this.#open?.inbox.search?.()) ?? false
  }

  isInTrouble(): boolean {
    return this.#open?.controls.isFailing() ?? false
  }

  forwardArrived(): void {
    this.#open?.controls.forwardArrived()
  }

  controlEnded(id: string, state: RoundTrip): void {
    this.#open?.controls.ended(id, problemOf(state))
  }

  health(): Pick<Health, 'forward_mailbox_problem'> {
    if (this.#open === undefined) return {}
    const { inbox, controls } = this.#open
    const { ok, detail } = inbox.state()
    const isConnecting = !inbox.counters().connects && !inbox.counters().connects_failed
    const problem = ok || isConnecting ? controls.problem() : `It cannot be read: ${detail}`
    return { forward_mailbox_problem: problem?.slice(0, 300) ?? null }
  }

  #review(): void {
    const { runtime, assignments, open } = this.#options
    const current = assignments.current()
    const isNeeded =
      runtime.monotonicMs() < this.#neededUntilMs ||
      current.assignments.some(({ plan }) => plan.kind === 'forward')
    const mailbox = this.#isRunning && isNeeded ? current.forwardMailbox : undefined
    if (JSON.stringify(mailbox) === JSON.stringify(this.#open?.mailbox)) return
    this.#open?.controls.stop()
    this.#closing = Promise.all([this.#closing, this.#open?.inbox.stop()])
    this.#open = undefined
    if (mailbox === undefined) return
    const controls: ControlMessages = new ControlMessages({
      runtime,
      send: () => this.#sendControl(mailbox, controls),
    })
    this.#open = { mailbox, inbox: open(mailbox), controls }
    void this.#open.inbox.start()
    // So that the operator learns at once of a mailbox that takes no mail for its plus addresses.
    controls.request(runtime.monotonicMs())
  }

  #sendControl({ address }: ForwardMailbox, controls: ControlMessages): string {
    const { runtime, begin, logger } = this.#options
    const id = uuidv7(runtime)
    const reference = { address: addressWithTag(address, controlTag) }
    try {
      begin({ kind: 'control', id, reference, timeoutMs: controlTimeoutMs, isToForwardMailbox: true })
    } catch (error) {
      logger.error(`the journal cannot be written: ${errorMessage(error)}`)
      queueMicrotask(() => controls.ended(id, 'The probe could not record a control message.'))
    }
    return id
  }
}

/** A deferral counts even if a retry got through, because most mail servers retry only after minutes. */
function problemOf({ back, failure, ending, search }: RoundTrip): string | null {
  if (back !== null && failure === null) return null
  const detail = (ending?.outcome === 'bounced' ? undefined : failure?.detail) ?? ending?.detail ?? {}
  if (search?.result === 'unfinished') return 'It could not be searched for a control message.'
  if (failure === null && detail.dsn_words === undefined)
    return `A control message was accepted, but was not found within ${controlTimeoutMs / 1000} s.`
  return `A control message was not delivered: ${detail.dsn_words ?? detail.server_words ?? detail.reason}`
}
