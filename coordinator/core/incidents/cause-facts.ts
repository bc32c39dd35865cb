/** An incident's cause as a code with parameters. cause-text.ts writes the sentence. */
import type { ReasonCode } from '../../../common/reason-codes.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { FailureCause } from './failure-table.ts'
import type { OfReporter } from './reporter-explanation.ts'

export type CauseCode =
  | FailureCause
  // Kinds of `not_run`.
  | 'no_token'
  | 'own_network'
  | 'no_own_route'
  | 'search_unfinished'
  | 'relay_cap'
  | 'relay_failed'
  | 'forward_mailbox_failed'
  // No test shows a failure.
  | 'no_results'
  | 'too_few_passing'
  | 'mail_returns'
  // A stored sentence of which nothing more is known. It is in `reason`.
  | 'verbatim'

/** Why the vote behind a cause does not count. */
export type Doubt =
  | 'not_verified'
  | 'may_be_faulty'
  | 'may_be_greylisted'
  | 'unknown_to_responder'
  | 'not_in_forward'
  | 'never_passed'

/** Stored with incidents and notifications, so codes and fields may be added but never renamed. */
export type CauseFacts = {
  code: CauseCode
  doubt?: Doubt | undefined
  direction?: ResultDetail['direction'] | undefined
  /** The protocol or mailbox that failed. Absent if a message did. */
  service?: string | undefined
  stage?: string | undefined
  reason_code?: ReasonCode | undefined
  /** The server that the probe contacted. */
  host?: string | undefined
  /** Its response, or that of a bounce. */
  response?: string | undefined
  /** `response` is from a bounce, and so not from `host`. */
  is_bounce?: boolean | undefined
  /** The other recipient whose copy bounced. */
  recipient?: string | undefined
  /** Set if `host` is a backup MX: how the preferred one failed. */
  preferred?: CauseFacts | undefined
  /** The probe's own words, which are passed on as they are. */
  reason?: string | undefined
  certificate_problem?: string | undefined
  relay?: string | undefined
  relay_per_hour?: number | undefined
  /** The test was a mailbox check. */
  in_mailbox?: boolean | undefined
  timeout_s?: number | undefined
  /** The round-trip time of a late reply. */
  late_ms?: number | undefined
  /** The regions that pass. */
  passing?: readonly string[] | undefined
  /** If there is no quorum: the names of the probes without a result, and of those whose result abstains. */
  silent?: readonly string[] | undefined
  uncounted?: readonly string[] | undefined
  finding?: Explanation | undefined
}

/** What explains a failed test, beyond its own result. */
export type Explanation = OfReporter | OfMx | OfMonitor

/** The probe has asked the MX for the recipient. If not `is_certain`, the MX may defer only the probe. */
type OfMx = { source: 'mx'; answer: CauseFacts; is_certain: boolean }

/** `failure`: that monitor's cause. Without it, the monitor's mail still arrives. */
export type OfMonitor = { source: 'monitor'; name: string; failure?: CauseFacts }
