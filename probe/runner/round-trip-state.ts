import type { FollowUpTimes } from '../../common/follow-up.ts'
import type { PeerStep } from '../../common/monitor-types/peer-steps.ts'
import type { Uncounted } from '../../common/reason-codes.ts'
import type { Instant } from '../../common/runtime.ts'
import type { PeerCheck } from '../../common/wire/peers.ts'
import type { MxAnswer, Outcome, Reach, ResultDetail, Stage } from '../../common/wire/results.ts'

export type { Instant } from '../../common/runtime.ts'

export type RoundTripRules = {
  timeoutMs: number
  slowMs: number
  acceptEcho: boolean
  /**
   * A `test` requests self-checks, and so does a service `check` that fails. `control` is the self-check
   * itself. A `route` test never counts towards the quorum.
   */
  kind: 'test' | 'check' | 'control' | 'route'
  /** No responder is involved: the message counts as returned once it is found in its mailbox. */
  inMailbox?: true
  /** A second message goes from the customer to the probe, where it arrives as an echo (directions.ts). */
  bothWays?: true
  /** The only message goes from the customer to the probe, where it arrives as an echo. */
  outgoing?: true
  /** The echo arrives in the forward mailbox, so a failure may be that mailbox's (forward-failure.ts). */
  forwarded?: true
  /** The message goes through a relay, so a failure may be the relay's (relayed-failure.ts). */
  relayed?: true
  /** An IMAP mailbox is searched for the message after this time, and before a timeout (last-search.ts). */
  searchAfterMs?: number
  /** If the message is overdue, a second one is sent (probe/schedule/follow-up.ts). */
  followUp?: FollowUpTimes
  /** It follows up a relayed message that has had no reply since this monotonic time (follow-ups.ts). */
  repeats?: { sinceMs: number }
  /** A failure may need a control look-up (network-failure.ts). */
  checksNetwork?: true
  /** Reference servers can stand in for a look-up that fails. */
  hasReferences?: true
  /** The steps that the probe checks against its peers if they fail (probe/peers). */
  peerSteps?: readonly PeerStep[]
}

/** A session that ended in acceptance, or broke off after the final dot. The message must not be resent. */
export type Sent = {
  startedAt: Instant
  /** Service checks only: time spent waiting for a password or a locked mailbox, which is not latency. */
  waitedMs?: number
  /** When the last byte was sent. */
  at: Instant
  stages: Stage[]
  detail: ResultDetail
  reached?: Reach[]
}

/** A failed attempt. It ends the test if `permanent`; otherwise another follows until the deadline. */
export type Failure = {
  outcome: Exclude<Outcome, 'ok' | 'slow' | 'timeout' | 'echo' | 'bounced'>
  permanent: boolean
  /** The attempt ran out of time, so the response to an earlier attempt is more informative. */
  cutOff?: boolean
  /** DNS gave no definite answer, or the connection was neither accepted nor refused. */
  silent?: true
  stages: Stage[]
  detail: ResultDetail
  reached?: Reach[]
}

/** `isLast`: no attempt follows, even if the failure is temporary (schedule/spent-follow-ups.ts). */
export type FailedAttempt = { failure: Failure; isLast?: true }

export type SendingOutcome = { kind: 'sent'; sent: Sent } | { kind: 'failed'; failure: Failure }

/** A message that came back. `at` is when it arrived, or when the IMAP server announced it. */
export type ReceivedReply = { at: Instant; stampAtMs: number | null; detail: ResultDetail }

export type Bounce = { blocked: boolean; detail: ResultDetail }

export type Ending = {
  outcome: Outcome
  finishedAt: Instant
  hard: boolean
  detail: ResultDetail
  silent?: true
}

export type RoundTrip = {
  /** Probes store this state in their journal, so the field cannot be renamed. */
  readonly course: RoundTripRules
  readonly phase: 'sending' | 'waiting' | 'out' | 'held' | 'over'
  readonly startedAt: Instant
  readonly attempts: number
  /** Monotonic. Null if no further attempt fits before the deadline. */
  readonly retryAtMs: number | null
  readonly sent: Sent | null
  readonly failure: Failure | null
  /** When the latest attempt started, and the latest one that failed. Both are monotonic. */
  readonly attemptMs?: number
  readonly lastFailed?: { readonly outcome: Failure['outcome']; readonly startedMs: number }
  /** When the first attempt ended that was deferred without a reason (monotonic). */
  readonly deferredMs?: number
  readonly back: ReceivedReply | null
  /** A copy returned without a responder timestamp. It is the outcome only if no reply follows in time. */
  readonly echo: ReceivedReply | null
  /** The detail of a delay DSN. It is reported as evidence, but does not decide the outcome. */
  readonly notice: ResultDetail | null
  /** A bounce for another recipient. It explains the failure if the message does not arrive. */
  readonly otherBounce?: Bounce
  readonly told: Readonly<{ slow: boolean; control: boolean; search?: true; mxAgain?: true }>
  /** The search before a timeout. `startedMs` is monotonic. */
  readonly search?:
    | { readonly startedMs: number; readonly result?: 'finished' | 'unfinished' | 'found' }
    | undefined
  readonly uncounted?: Uncounted
  /** Set if the probe restarted during the test. After a reboot, neither clock is continuous. */
  readonly resumed?: 'same_boot' | 'new_boot'
  /** The probe's mail settings have changed during the test. */
  readonly mailChanged?: true
  /** Two-way tests only: set once the incoming message is found in its mailbox. */
  readonly found?: { readonly back: ReceivedReply; readonly outgoing: ResultDetail }
  /** Relayed tests only: the outcome of the self-checks sent since the test started. */
  readonly controls?: { readonly lost: boolean; readonly newestReturnedMs: number | null }
  /** Relayed tests only: the MX's answer to the latest question (ask-mx.ts). */
  readonly mxAnswer?: MxAnswer | 'accepts' | undefined
  /** `startedMs` is monotonic. `ended`: the follow-up has its own result, or could not be sent. */
  readonly followUp?: { readonly startedMs: number; readonly ended?: true }
  /** A failure that is waiting for the check of the first step in `awaits`. The others follow. */
  readonly held?: Ending
  readonly awaits?: readonly HeldStep[]
  readonly ending: Ending | null
}

export type HeldStep = 'forward_mailbox' | 'relay' | 'network' | 'peers'

export type TestEvent =
  | { kind: 'sent'; attempt: number; sent: Sent }
  | ({ kind: 'failed'; attempt: number } & FailedAttempt)
  /** A service check passed, which ends the test. */
  | { kind: 'checked'; attempt: number; sent: Sent }
  /** `outgoing`: the submission server's response when it accepted the outgoing message. */
  | { kind: 'returned'; back: ReceivedReply; outgoing?: ResultDetail }
  /** The mailbox cannot be read, so delivery is unknown, or the outgoing submission failed. */
  | { kind: 'unread'; failure: Failure }
  | { kind: 'echo'; back: ReceivedReply }
  | ({ kind: 'bounce' } & Bounce)
  | { kind: 'delayed'; detail: ResultDetail }
  /** A self-check through the relay has ended. `startedMs` is monotonic. */
  | { kind: 'control_ended'; startedMs: number; returned: boolean }
  /** `worked`: control look-ups show no fault of the probe's network since the test started. */
  | { kind: 'network_checked'; worked: boolean }
  /** `check` is undefined if no peer could be tried. */
  | { kind: 'peers_checked'; check: PeerCheck | undefined }
  | { kind: 'mailbox_checked'; worked: boolean }
  | { kind: 'searched'; isFinished: boolean }
  /** A message with the test's token has arrived, but does not count. */
  | { kind: 'uncounted'; what: Uncounted }
  | { kind: 'follow_up_ended' }
  /** The follow-up was sent later than it was due (schedule/shared-follow-ups.ts). */
  | { kind: 'follow_up_sent' }
  | { kind: 'mx_answered'; answer: MxAnswer | 'accepts' }
  | { kind: 'timer' }
  | { kind: 'mail_changed' }
  /** The process has restarted. */
  | { kind: 'resume'; sameBoot: boolean }
  /** Ends the test as not run. */
  | { kind: 'refuse'; refusal: Refusal }

export type TestEffect =
  /** Make attempt number `attempt`, which must end within `budgetMs`. */
  | { kind: 'send'; attempt: number; budgetMs: number }
  /** Poll the mailbox for the message, for at most `budgetMs`. */
  | { kind: 'look'; budgetMs: number }
  /** Search every folder in which the message may be. If it `isAwaited`, answer with `searched`. */
  | { kind: 'search'; isAwaited: boolean }
  | { kind: 'report_overdue' }
  | { kind: 'follow_up' }
  /** Ask the MX whether it takes the recipient, and answer with `mx_answered` if that is clear. */
  | { kind: 'ask_mx'; budgetMs: number }
  /** Ensure that a self-check starts at or after `sinceMs` (monotonic). */
  | { kind: 'self_check'; sinceMs: number }
  /** Make a control look-up. If it `isAwaited`, answer with `network_checked`. */
  | { kind: 'check_network'; isAwaited: boolean }
  /** Answer with `peers_checked`, by a round that started at or after `sinceMs`. */
  | { kind: 'check_peers'; step: PeerStep; sinceMs: number }
  /** Answer with `mailbox_checked`, by a control message that started at or after `sinceMs`. */
  | { kind: 'check_mailbox'; sinceMs: number }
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
  | 'bounce_noted'
  | 'resumed'
  | 'ended'
  | 'nothing_to_do'

/** Why the probe does not run a test. It becomes the result's detail. */
export type Refusal = { reason: string } & Pick<ResultDetail, 'reason_code' | 'relay_per_hour'>

export type Transition = { state: RoundTrip; effects: TestEffect[]; reason: TestReason }
