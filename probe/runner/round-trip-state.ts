/** What a round trip is at any time, what happens to it, and what it asks for: plain data. */
import type { FollowUpTimes } from '../../common/follow-up.ts'
import type { Instant } from '../../common/runtime.ts'
import type { Outcome, Reach, ResultDetail, Stage } from '../../common/wire/results.ts'

export type { Instant } from '../../common/runtime.ts'

/** The times and rules of one round trip. */
export type Course = {
  /** The one deadline, from the start. */
  timeoutMs: number
  slowMs: number
  acceptEcho: boolean
  /**
   * A `test` asks for a proof of the probe's health, and so does the `check` of a service where it fails. A
   * control trip is that proof, and the test of a route never votes.
   */
  kind: 'test' | 'check' | 'control' | 'route'
  /** Nobody returns the mail: it is back once it was found in its mailbox. */
  inMailbox?: true
  /** A second message goes from the customer to the probe, where it arrives as an echo (directions.ts). */
  bothWays?: true
  /** The message goes through a relay, so a failure may be the relay's (relayed-failure.ts). */
  relayed?: true
  /** If its message is overdue, a second one follows (probe/schedule/follow-up.ts). */
  followUp?: FollowUpTimes
}

/** A dialogue that ended in acceptance, or broke off after the final dot: the mail must not go out again. */
export type Sent = {
  startedAt: Instant
  /**
   * Of a service check: the probe's own wait for a password or its turn, which is no slowness of the server.
   */
  waitedMs?: number
  /** When the last byte had left. */
  at: Instant
  stages: Stage[]
  detail: ResultDetail
  reached?: Reach[]
}

/** A failed attempt. It ends the test if `permanent`; otherwise another follows until the deadline. */
export type Failure = {
  outcome: Exclude<Outcome, 'ok' | 'slow' | 'timeout' | 'echo' | 'bounced'>
  permanent: boolean
  /** We ran out of time. What the server said in an earlier attempt tells more. */
  cutOff?: boolean
  stages: Stage[]
  detail: ResultDetail
  reached?: Reach[]
}

export type SendingOutcome = { kind: 'sent'; sent: Sent } | { kind: 'failed'; failure: Failure }

/** A mail of ours that came back. `at` is when it had arrived, or when the mailbox announced it. */
export type Back = { at: Instant; stampAtMs: number | null; detail: ResultDetail }

export type Ending = { outcome: Outcome; finishedAt: Instant; hard: boolean; detail: ResultDetail }

export type RoundTrip = {
  readonly course: Course
  readonly phase: 'sending' | 'waiting' | 'out' | 'held' | 'over'
  readonly startedAt: Instant
  readonly attempts: number
  /** Monotonic; null if no further attempt fits into the time. */
  readonly retryAtMs: number | null
  readonly sent: Sent | null
  readonly failure: Failure | null
  readonly back: Back | null
  /** A copy came back without a stamp. This is the outcome only if no stamped one follows in time. */
  readonly echo: Back | null
  /** What a delivery status notification said of a delay: evidence, not a verdict. */
  readonly notice: ResultDetail | null
  readonly told: { readonly slow: boolean; readonly control: boolean }
  /** Set if the probe was restarted meanwhile. After a reboot neither clock goes on as before. */
  readonly resumed?: 'same_boot' | 'new_boot'
  /** Of a test in both directions: the incoming message is in its mailbox. */
  readonly found?: { readonly back: Back; readonly outgoing: ResultDetail }
  /** Of a relayed test: what became of the control messages sent since its start. */
  readonly controls?: { readonly lost: boolean; readonly newestReturnedMs: number | null }
  /** `startedMs` is monotonic. `ended`: it has a result of its own, or could not be sent. */
  readonly followUp?: { readonly startedMs: number; readonly ended?: true }
  /** A relayed failure that waits for its control message. */
  readonly held?: Ending
  readonly ending: Ending | null
}

export type TestEvent =
  | { kind: 'sent'; attempt: number; sent: Sent }
  | { kind: 'failed'; attempt: number; failure: Failure }
  /** The service is well: a check is over with its one dialogue. */
  | { kind: 'checked'; attempt: number; sent: Sent }
  /** `outgoing`: what the submission server said as it accepted the message for the other direction. */
  | { kind: 'returned'; back: Back; outgoing?: ResultDetail }
  /** The mailbox cannot be read, so nobody knows whether the mail is there; or the submission has failed. */
  | { kind: 'unread'; failure: Failure }
  | { kind: 'echo'; back: Back }
  | { kind: 'bounce'; blocked: boolean; detail: ResultDetail }
  | { kind: 'delayed'; detail: ResultDetail }
  /** A control message through the relay has ended. `startedMs` is monotonic. */
  | { kind: 'control_ended'; startedMs: number; returned: boolean }
  | { kind: 'follow_up_ended' }
  | { kind: 'timer' }
  /** The process was started again. */
  | { kind: 'resume'; sameBoot: boolean }
  /** The trip is not run after all. Nothing has been sent. */
  | { kind: 'refuse'; reason: string }

export type TestEffect =
  /** Make attempt number `attempt`, which must end within `budgetMs`. */
  | { kind: 'send'; attempt: number; budgetMs: number }
  /** Look for the mail in its mailbox, for `budgetMs` at most. */
  | { kind: 'look'; budgetMs: number }
  | { kind: 'report_overdue' }
  | { kind: 'follow_up' }
  /** See to it that a control trip is started at `sinceMs` (monotonic) or later. */
  | { kind: 'control_trip'; sinceMs: number }
  | { kind: 'report_result'; ending: Ending }

export type TestReason =
  | 'begun'
  | 'accepted'
  | 'retry_planned'
  | 'no_retry_left'
  | 'mark_passed'
  | 'returned_while_sending'
  | 'echo_held'
  | 'one_direction_done'
  | 'failure_held'
  | 'delay_noted'
  | 'resumed'
  | 'ended'
  | 'nothing_to_do'

export type Step = { state: RoundTrip; effects: TestEffect[]; reason: TestReason }
