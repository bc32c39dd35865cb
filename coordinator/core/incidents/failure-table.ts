/**
 * The four names of a failure, in one table:
 *
 *   outcome   what the probe saw
 *   cause     which sentence describes it (cause-text.ts)
 *   stage     how far the message got. It is stored as `place`
 *   steps     the parts of the mail's path that may be at fault
 *
 * The first matching row applies, and each claims no more than its evidence shows.
 * docs/internals/failure-causes.md has the same table, and a test keeps the two equal.
 */

import { isBlockedForward } from '../../../common/mail/blocked-forward.ts'
import { isService, type Kind } from '../../../common/monitor-types/kinds.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'
import type { Legs } from '../history/legs.ts'
import { between, type PathStep } from './steps.ts'
import { isUnknownAddress } from './unknown-address.ts'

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
  /** `IMAP` and the like for a service check, `mailbox` for a mailbox check, and otherwise absent. */
  service?: string | null
  /** Its monitor is a round trip with `accept_echo`. */
  accepts_echo?: boolean
  outcome: Outcome
  detail: ResultDetail
  /** Set if it passed. */
  rtt_ms?: number | null
  /** Set if the reply arrived after the timeout. `legs`: its delivery and return times, if known. */
  late: { rtt_ms: number; legs: Legs | null } | null
}

export function serviceOf(kind: Kind): string | null {
  if (isService(kind)) return kind.toUpperCase()
  return kind === 'mailbox' ? kind : null
}

export type FailureCause =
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
  | 'unknown_address'
  | 'refused'
  | 'deferred'
  | 'unstamped'
  | 'responder_failed'
  | 'bounced_after_delay'
  | 'bounced'
  | 'copy_bounced'
  | 'forward_blocked'
  | 'forward_bounced'
  | 'forward_delayed'
  | 'delayed'
  | 'unanswered'
  | 'relayed'
  | 'nothing'

/**
 * `response` is the mail server's, about the failure. If the message came back, the response with which the
 * first server accepted it is left out.
 */
export type Classification = { cause: FailureCause; stage: FailureStage | null; response: string | null }

export type FailureRow = {
  /** Absent where `when` alone decides. */
  outcome?: Outcome
  when?: (test: TestEvidence) => boolean
  cause: FailureCause
  /** Null if the evidence does not show it. */
  stage: FailureStage | null
  steps: readonly PathStep[]
  /** If they differ when a relay took the message, because it says nothing about the servers after it. */
  relayedSteps?: readonly PathStep[]
  means: string
}

const atMx = { steps: ['mx'], relayedSteps: between('relay', 'mx') } as const
const downstream = { steps: between('queue', 'responder'), relayedSteps: between('relay', 'responder') }
const unseen = { steps: between('queue', 'reply'), relayedSteps: between('relay', 'reply') }

/** One test cannot show this, so only a vote reaches this row (cause.ts). */
export const refusesAll: FailureRow = {
  outcome: 'blocked',
  cause: 'refuses_all',
  stage: 'refused',
  ...atMx,
  means: 'the same, from every location',
}

export const blocksProbe: FailureRow = {
  outcome: 'blocked',
  cause: 'blocked',
  stage: 'our_side',
  steps: [],
  means: "a server rejects the probe's address by policy",
}

export const failureTable: readonly FailureRow[] = [
  {
    outcome: 'not_run',
    cause: 'not_run',
    stage: 'our_side',
    steps: [],
    means: 'the probe could not run the test',
  },
  {
    outcome: 'blocked',
    when: ({ detail }) => detail.reason_code === 'names_no_sender',
    cause: 'refused',
    stage: 'refused',
    ...atMx,
    means: "a server rejects the message by policy, and names nothing of the probe's",
  },
  blocksProbe,
  refusesAll,
  {
    when: ({ late }) =>
      late !== null && late.legs !== null && late.legs.return_ms.min > late.legs.outbound_ms.max,
    cause: 'late_on_the_way_back',
    stage: 'return_leg',
    steps: ['reply'],
    means:
      'the reply arrived after the timeout, and its return time was certainly longer than the delivery time',
  },
  {
    when: ({ late }) => late !== null,
    cause: 'late',
    stage: 'returned_late',
    ...unseen,
    means: 'the reply arrived after the timeout',
  },
  {
    outcome: 'dns',
    cause: 'no_route',
    stage: 'name_resolution',
    steps: ['dns'],
    means: 'no mail server can be found for the domain in DNS',
  },
  {
    outcome: 'unreachable',
    cause: 'no_connection',
    stage: 'connection',
    ...atMx,
    means: 'no address responds, or the connection breaks before the message is accepted',
  },
  {
    outcome: 'tls',
    cause: 'no_tls',
    stage: 'tls',
    ...atMx,
    means: 'the TLS connection cannot be established',
  },
  { outcome: 'auth', cause: 'no_login', stage: 'refused', ...atMx, means: 'the server rejects the login' },
  {
    outcome: 'over_limit',
    cause: 'over_limit',
    stage: 'refused',
    ...atMx,
    means: 'the mailbox has reached a failure threshold of the monitor',
  },
  {
    outcome: 'refused',
    when: ({ detail }) => isAboutTestAddress(detail) && isUnknownAddress(detail.server_words),
    cause: 'unknown_address',
    stage: 'refused',
    ...atMx,
    means: 'the server responds that the address does not exist',
  },
  { outcome: 'refused', cause: 'refused', stage: 'refused', ...atMx, means: 'the server responds with 5xx' },
  {
    outcome: 'deferred',
    cause: 'deferred',
    stage: 'deferred',
    ...atMx,
    means: 'the server responds with 4xx until the timeout',
  },
  {
    outcome: 'echo',
    cause: 'unstamped',
    stage: 'responder_silent',
    steps: ['responder'],
    means:
      'the message came back without a timestamp: it was delivered and forwarded, but no responder replied',
  },
  {
    when: ({ detail }) => detail.dsn_recipient !== undefined,
    cause: 'copy_bounced',
    stage: 'accepted_then_lost',
    ...unseen,
    means: 'nothing came back, and a copy for another recipient bounced, as for a member of an alias',
  },
  {
    when: ({ detail }) => isBlockedForward(detail.dsn_words, detail.dsn_status),
    cause: 'forward_blocked',
    stage: 'refused',
    steps: ['reply'],
    means: "a bounce says that the customer's own policy allows no forwards to the outside",
  },
  {
    outcome: 'bounced',
    when: ({ detail }) => detail.reason_code === 'forward_not_sent',
    cause: 'forward_bounced',
    stage: 'refused',
    steps: ['reply'],
    means: "the customer's own server, provider or smart host has bounced the forward",
  },
  {
    when: ({ detail }) => detail.reason_code === 'forward_not_sent',
    cause: 'forward_delayed',
    stage: 'deferred',
    steps: ['reply'],
    means: 'the same with a delay notification',
  },
  {
    when: ({ detail }) => isCommandError(detail.dsn_words),
    cause: 'responder_failed',
    stage: 'responder_silent',
    // Filters and delivery agents are commands too.
    steps: between('queue', 'responder'),
    means: 'a bounce or delay notification names the responder or the command that should run it',
  },
  {
    outcome: 'bounced',
    when: ({ detail }) => detail.dsn_status?.startsWith('4') === true,
    cause: 'bounced_after_delay',
    stage: 'deferred',
    ...downstream,
    means: 'a bounce with status 4.x: a downstream server has given up retrying',
  },
  {
    outcome: 'bounced',
    when: ({ detail }) => isUnknownAddress(detail.dsn_words, detail.dsn_status),
    cause: 'unknown_address',
    stage: 'refused',
    steps: ['mailbox'],
    means: 'a bounce says that the address does not exist',
  },
  {
    outcome: 'bounced',
    cause: 'bounced',
    stage: 'refused',
    ...downstream,
    means: 'any other bounce: a downstream server rejected the message',
  },
  {
    when: ({ detail }) => detail.dsn_words !== undefined || detail.dsn_status !== undefined,
    cause: 'delayed',
    stage: 'deferred',
    ...downstream,
    means:
      'the message was accepted, then a delay notification arrived: a downstream server is still retrying',
  },
  {
    when: ({ detail }) => detail.stage === 'accept',
    cause: 'unanswered',
    stage: 'connection',
    ...atMx,
    means:
      'the connection broke after the message was sent but before the server responded, and no reply arrived',
  },
  {
    outcome: 'timeout',
    when: ({ detail }) => detail.relay !== undefined,
    cause: 'relayed',
    stage: null,
    steps: unseen.relayedSteps,
    means: 'a relay accepted the message and nothing came back: the relay does not say how far it got',
  },
  {
    outcome: 'timeout',
    cause: 'nothing',
    stage: 'accepted_then_lost',
    ...unseen,
    means:
      'the message was accepted with 250 and nothing came back: ' +
      'either it was lost downstream or the responder did not reply',
  },
]

const matches = (test: TestEvidence, { outcome = test.outcome, when }: FailureRow): boolean =>
  outcome === test.outcome && (when?.(test) ?? true)

/** Null if the test passed. */
export function classify(test: TestEvidence): Classification | null {
  if (isPass(test.outcome)) return null
  const row = failureTable.find((one) => matches(test, one))
  if (row === undefined) return null
  const { cause, stage } = row
  const { server_words, dsn_words } = test.detail
  const isAcceptance = test.late !== null || test.outcome === 'echo' || cause === 'relayed'
  const response = dsn_words ?? (isAcceptance ? null : (server_words?.replace(codedStatus, '') ?? null))
  return { cause, stage, response }
}

/** The row of a classified failure. The times of a late reply are not needed, as its stages have one row. */
export function rowOf(stage: FailureStage | null, test: Omit<TestEvidence, 'late'>): FailureRow | undefined {
  const rows = failureTable.filter((row) => row.stage === stage)
  return rows.find((row) => matches({ ...test, late: null }, row)) ?? rows[0]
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

/** A submission is addressed to the probe, and a login names no recipient. */
const isAboutTestAddress = ({ stage = 'rcpt', direction }: ResultDetail): boolean =>
  ['rcpt', 'data', 'accept'].includes(stage) && direction !== 'outgoing'

const isCommandError = (text: string | undefined): boolean =>
  text !== undefined && commandErrorPatterns.some((pattern) => pattern.test(text))
