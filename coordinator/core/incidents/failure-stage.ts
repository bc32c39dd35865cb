/**
 * Determines the failure stage of a test. The first matching rule wins, and each claims no more than its
 * evidence shows. docs/internals/evaluation-rules.md has the same table, and a test keeps the two equal.
 *
 *   name resolution ─► connection ─► TLS ─► server (refused, deferred)
 *                                             └► mailbox (lost) ─► responder ─► return leg ─► probe
 */
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'
import type { Legs } from '../history/legs.ts'

export const failureStages = [
  'name_resolution',
  'connection',
  'tls',
  'refused',
  'deferred',
  'accepted_then_lost',
  'responder_silent',
  'returned_late',
  'return_leg',
  'our_side',
] as const
export type FailureStage = (typeof failureStages)[number]

export type TestEvidence = {
  /** `IMAP` and the like for a service check, `mailbox` for a mailbox check, and absent for a round trip. */
  service?: string | null
  outcome: Outcome
  detail: ResultDetail
  /** Set if it passed. */
  rtt_ms?: number | null
  /** Set if the reply arrived after the timeout. `legs`: its delivery and return times, if known. */
  late: { rtt_ms: number; legs: Legs | null } | null
}

export type EvidenceKind =
  | 'not_run'
  | 'blocked'
  | 'refuses_all'
  | 'late_on_the_way_back'
  | 'late'
  | 'no_route'
  | 'no_connection'
  | 'no_tls'
  | 'no_login'
  | 'over_limit'
  | 'refused'
  | 'deferred'
  | 'unstamped'
  | 'responder_failed'
  | 'bounced_after_delay'
  | 'bounced'
  | 'delayed'
  | 'unanswered'
  | 'relayed'
  | 'nothing'

/**
 * `words` is the mail server's response about the failure. If the message came back, the response with which
 * the first server accepted it is left out.
 */
export type Classification = { evidence: EvidenceKind; place: FailureStage | null; words: string | null }

type Rule = {
  evidence: EvidenceKind
  /** Null if the evidence does not show the failure stage. */
  place: FailureStage | null
  means: string
  holds: (test: TestEvidence) => boolean
}

const has = (outcome: Outcome) => (test: TestEvidence) => test.outcome === outcome

export const rules: readonly Rule[] = [
  {
    evidence: 'not_run',
    place: 'our_side',
    means: 'the probe could not run the test',
    holds: has('not_run'),
  },
  {
    evidence: 'blocked',
    place: 'our_side',
    means: "a server rejects the probe's address by policy",
    holds: has('blocked'),
  },
  {
    evidence: 'late_on_the_way_back',
    place: 'return_leg',
    means:
      'the reply arrived after the timeout, and its return time was certainly longer than the delivery time',
    holds: ({ late }) =>
      late !== null && late.legs !== null && late.legs.return_ms.min > late.legs.outbound_ms.max,
  },
  {
    evidence: 'late',
    place: 'returned_late',
    means: 'the reply arrived after the timeout',
    holds: ({ late }) => late !== null,
  },
  {
    evidence: 'no_route',
    place: 'name_resolution',
    means: 'no mail server can be found for the domain in DNS',
    holds: has('dns'),
  },
  {
    evidence: 'no_connection',
    place: 'connection',
    means: 'no address responds, or the connection breaks before the message is accepted',
    holds: has('unreachable'),
  },
  { evidence: 'no_tls', place: 'tls', means: 'the TLS connection cannot be established', holds: has('tls') },
  {
    evidence: 'no_login',
    place: 'refused',
    means: 'the server rejects the login',
    holds: has('auth'),
  },
  {
    evidence: 'over_limit',
    place: 'refused',
    means: 'the mailbox has reached a failure threshold of the monitor',
    holds: has('over_limit'),
  },
  { evidence: 'refused', place: 'refused', means: 'the server responds with 5xx', holds: has('refused') },
  {
    evidence: 'deferred',
    place: 'deferred',
    means: 'the server responds with 4xx until the timeout',
    holds: has('deferred'),
  },
  {
    evidence: 'unstamped',
    place: 'responder_silent',
    means:
      'the message came back without a timestamp: it was delivered and forwarded, but no responder replied',
    holds: has('echo'),
  },
  {
    evidence: 'responder_failed',
    place: 'responder_silent',
    means: 'a bounce or delay notification names the responder or the command that should run it',
    holds: ({ detail }) => isCommandError(detail.dsn_words),
  },
  {
    evidence: 'bounced_after_delay',
    place: 'deferred',
    means: 'a bounce with status 4.x: a downstream server has given up retrying',
    holds: ({ outcome, detail }) => outcome === 'bounced' && detail.dsn_status?.startsWith('4') === true,
  },
  {
    evidence: 'bounced',
    place: 'refused',
    means: 'any other bounce: a downstream server rejected the message',
    holds: has('bounced'),
  },
  {
    evidence: 'delayed',
    place: 'deferred',
    means:
      'the message was accepted, then a delay notification arrived: a downstream server is still retrying',
    holds: ({ detail }) => detail.dsn_words !== undefined || detail.dsn_status !== undefined,
  },
  {
    evidence: 'unanswered',
    place: 'connection',
    means:
      'the connection broke after the message was sent but before the server responded, and no reply arrived',
    holds: ({ detail }) => detail.stage === 'accept',
  },
  {
    evidence: 'relayed',
    place: null,
    means: 'a relay accepted the message and nothing came back: the relay does not say how far it got',
    holds: ({ outcome, detail }) => outcome === 'timeout' && detail.relay !== undefined,
  },
  {
    evidence: 'nothing',
    place: 'accepted_then_lost',
    means:
      'the message was accepted with 250 and nothing came back: ' +
      'either it was lost downstream or the responder did not reply',
    holds: has('timeout'),
  },
]

/** Null if the test passed. */
export function classify(test: TestEvidence): Classification | null {
  if (isPass(test.outcome)) return null
  const rule = rules.find(({ holds }) => holds(test))
  if (rule === undefined) return null
  const { server_words, dsn_words } = test.detail
  const cameBack = test.late !== null || test.outcome === 'echo'
  return {
    evidence: rule.evidence,
    place: rule.place,
    words:
      dsn_words ??
      (cameBack || rule.evidence === 'relayed' ? null : (server_words?.replace(codedStatus, '') ?? null)),
  }
}

export const responderName = /\bmailscout[-\w]*responder\b/i

/** How mail servers report a delivery command that failed or could not be run. Each pattern has a sample. */
const commandErrorPatterns: readonly RegExp[] = [
  // Command died with status 127: "/usr/local/bin/mailscout-responder" (Postfix, Exim)
  responderName,
  // Command died with status 126 · Command time limit exceeded · temporary failure. Command output: …
  // (Postfix)
  /\bcommand (died|output|time limit)\b/i,
  // Child process of address_pipe transport returned 127 from command (Exim)
  /\baddress_pipe transport\b|\btransport returned \d+ .*\bfrom command\b/i,
  // 554 5.3.0 unknown mailer error 127 (sendmail)
  /\bunknown mailer error \d+\b/i,
]

/** Removes the code from `NO [AUTHENTICATIONFAILED] Authentication failed.`, which would fill half an SMS. */
const codedStatus = /^(NO|BAD|BYE|-ERR) \[[^\]]*\] (?=\S)/i

const isCommandError = (text: string | undefined): boolean =>
  text !== undefined && commandErrorPatterns.some((pattern) => pattern.test(text))
