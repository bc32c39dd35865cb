/** What a probe reports about its tests and about itself. */

import { type Static, Type } from 'typebox'
import { responseCharsMax } from '../limits.ts'
import { outcomes } from '../outcomes.ts'
import type { ReasonCode } from '../reason-codes.ts'
import { AddressState } from './address-change.ts'
import { Hops } from './hops.ts'
import { PeerCheck, PeerChecks } from './peers.ts'
import { MailState } from './probe-mail.ts'
import {
  DurationMs,
  HostName,
  literals,
  MailAddress,
  nullable,
  Port,
  strict,
  TimeMs,
  Uuid,
} from './schema.ts'

export const Outcome = literals(...outcomes)
export type Outcome = (typeof outcomes)[number]

/**
 * Why the test ran: the schedule, the probe's own re-test, the shorter interval after a failed re-test, a
 * job, or an overdue message. A follow-up refers to the same assignment or job as that message.
 */
export const TestCause = literals('slot', 'retest', 'open', 'job', 'follow_up')
export type TestCause = Static<typeof TestCause>

export const Stage = strict({ name: Type.String({ maxLength: 20 }), ms: DurationMs })
export type Stage = Static<typeof Stage>

const Text = Type.String({ maxLength: responseCharsMax })

/** A mailbox value that exceeds the monitor's limit. */
export const LimitExcess = strict({
  what: literals('messages', 'oldest_s', 'quota_percent'),
  value: Type.Number({ minimum: 0, maximum: 1e12 }),
  limit: Type.Number({ minimum: 0, maximum: 1e12 }),
  level: literals('warn', 'fail'),
})
export type LimitExcess = Static<typeof LimitExcess>

const CertificateName = Type.String({ maxLength: 200 })

/** The certificate that the server presented. */
export const Certificate = strict({
  subject: CertificateName,
  issuer: CertificateName,
  valid_from: TimeMs,
  valid_until: TimeMs,
  /** Why clients reject it, as the end of a sentence. Omitted if they accept it. */
  problem: Type.Optional(Text),
})
export type Certificate = Static<typeof Certificate>

const ServerCertificate = strict({
  host: Type.String({ maxLength: 255 }),
  port: Port,
  certificate: Certificate,
})
export type ServerCertificate = Static<typeof ServerCertificate>

/** A server of one of Mailscout's own accounts. `certificate` is null until it has been read. */
export const AccountCertificate = strict({
  ...ServerCertificate.properties,
  certificate: nullable(Certificate),
})
export type AccountCertificate = Static<typeof AccountCertificate>

const RelayPerHour = Type.Integer({ minimum: 1, maximum: 1_000_000 })

/** Why an MX would not take a message or its recipient. `blocked`: it refuses, perhaps only us. */
export const MxAnswer = strict({
  outcome: literals('dns', 'unreachable', 'refused', 'deferred', 'blocked'),
  mx: Type.Optional(Type.String({ maxLength: 255 })),
  stage: Type.Optional(Type.String({ maxLength: 20 })),
  server_words: Type.Optional(Text),
  reason_code: Type.Optional(Type.Unsafe<ReasonCode>(Type.String({ maxLength: 40 }))),
})
export type MxAnswer = Static<typeof MxAnswer>

/** An attempt to send a test message that failed. */
export const FailedAttempt = strict({ outcome: Outcome, started_at: TimeMs })
export type FailedAttempt = Static<typeof FailedAttempt>

export const ResultDetail = strict({
  /** The mail server's response, verbatim. */
  server_words: Type.Optional(Text),
  stage: Type.Optional(Type.String({ maxLength: 20 })),
  /** The name and address of the mail server that was contacted. */
  mx: Type.Optional(Type.String({ maxLength: 255 })),
  address: Type.Optional(Type.String({ maxLength: 64 })),
  /** The mailbox's port, if a mailbox check's outcome was decided there. */
  port: Type.Optional(Port),
  attempts: Type.Optional(Type.Integer({ minimum: 0 })),
  /** A bounce's status and diagnostic. */
  dsn_status: Type.Optional(Type.String({ maxLength: 20 })),
  dsn_words: Type.Optional(Text),
  /** A human-readable explanation of the outcome. */
  reason: Type.Optional(Text),
  /** Not an enumeration, so that the previous release accepts a new code. */
  reason_code: Type.Optional(Type.Unsafe<ReasonCode>(Type.String({ maxLength: 40 }))),
  /** With the code `relay_cap`: the cap. */
  relay_per_hour: Type.Optional(RelayPerHour),
  clock_suspect: Type.Optional(Type.Boolean()),
  /** When the responder received the first copy, if the delivery was repeated. */
  first_stamp_at: Type.Optional(TimeMs),
  clock_error_ms: Type.Optional(Type.Number({ minimum: 0, maximum: 1e12 })),
  via: Type.Optional(literals('smtp', 'imap')),
  /** The reply arrived in the spam folder. */
  filed_as_junk: Type.Optional(Type.Boolean()),
  /** How long until a mailbox agent read the message. */
  mailbox_wait_ms: Type.Optional(DurationMs),
  responder_version: Type.Optional(Type.String({ maxLength: 40 })),
  findings: Type.Optional(Type.Array(LimitExcess, { maxItems: 3 })),
  certificate: Type.Optional(Certificate),
  /** For a mailbox check that passed: those of the mailbox and the submission server. */
  other_certificates: Type.Optional(Type.Array(ServerCertificate, { maxItems: 2 })),
  /** In a route test: `certificate` is the server's second one, of this type. */
  key_type: Type.Optional(literals('RSA', 'ECDSA')),
  /**
   * For `not_run`: the server responded, but no login was tried or allowed. `backoff`: after a failed login.
   * `delay`: the server limits how often a user may log in (RFC 2449 §6.5).
   */
  login_skipped: Type.Optional(literals('backoff', 'delay')),
  /** The minimum time between logins that the server announces. */
  login_delay_s: Type.Optional(Type.Integer({ minimum: 1, maximum: 86_400 })),
  /** The relay that got the test message. `server_words` is then its response. */
  relay: Type.Optional(HostName),
  /** For a mailbox check in both directions: the one that failed or was slow. */
  direction: Type.Optional(literals('incoming', 'outgoing', 'both')),
  /** Only for slow tests and tests that a user requested. */
  hops: Type.Optional(Hops),
  /**
   * The test failed early, after this time: its follow-up went unanswered too, or its deferral lasted. For
   * the new message behind a relay, the time counts from the first.
   */
  short_timeout_s: Type.Optional(Type.Integer({ minimum: 1, maximum: 7 * 86_400 })),
  /** The probe has ruled out its own network as the cause of this failure. */
  network_ok: Type.Optional(Type.Boolean()),
  /** Whether the step that failed worked with another probe meanwhile. */
  peer_check: Type.Optional(PeerCheck),
  /** Why the MX does not take a relayed test's recipient. With a short timeout, it said so twice. */
  mx_answer: Type.Optional(MxAnswer),
  /** Instead of `mx_answer`, if the MX accepts the recipient. */
  mx_accepts: Type.Optional(Type.Boolean()),
  /** If a failed test went to a backup MX: why the preferred one did not take it. */
  preferred_mx: Type.Optional(MxAnswer),
  /** The server whose response a bounce quotes. */
  dsn_host: Type.Optional(Type.String({ maxLength: 255 })),
  /** Set if the bounce was for another address than the tested one, such as a member of an alias. */
  dsn_recipient: Type.Optional(Type.String({ maxLength: 320 })),
  /** If the test made several attempts, even if it then passed. */
  last_failed_attempt: Type.Optional(FailedAttempt),
  /** For a pass: a later failed attempt of another of the monitor's tests, which has no result yet. */
  other_failed_attempt: Type.Optional(FailedAttempt),
})
export type ResultDetail = Static<typeof ResultDetail>

/** The progress of a running test. An outcome in `so_far` is that of its latest attempt. */
export const Progress = strict({ so_far: literals('sending', 'sent', ...outcomes), detail: ResultDetail })
export type Progress = Static<typeof Progress>

/**
 * What a test proved about its probe's own connectivity, whatever the outcome: a DNS lookup found a mail
 * server, the session got past EHLO, or TLS succeeded with a valid certificate.
 */
export const Reach = literals('lookup', 'ehlo', 'verified_tls')
export type Reach = Static<typeof Reach>
const reached = Type.Optional(Type.Array(Reach, { maxItems: 3 }))

/** Milliseconds since the probe's machine booted, by the monotonic clock. */
const UptimeMs = Type.Number({ minimum: 0, maximum: 1e12 })
export const BootId = Type.String({ minLength: 1, maxLength: 64, pattern: '^[\\w.:-]+$' })

/** The probe's result for one test. Times are by the probe's wall clock; `rtt_ms` is monotonic. */
export const TestResult = strict({
  id: Uuid,
  monitor_id: Uuid,
  generation: nullable(Type.Integer({ minimum: 1 })),
  cause: TestCause,
  job_id: nullable(Uuid),
  attempt: Type.Integer({ minimum: 1, maximum: 1_000_000 }),
  /** For a re-test: the first test, which failed. */
  first_test_id: nullable(Uuid),
  slot: nullable(Type.Integer({ minimum: 0 })),
  slot_at: nullable(TimeMs),
  started_at: TimeMs,
  /** When the last byte of the message was sent. */
  sent_at: nullable(TimeMs),
  returned_at: nullable(TimeMs),
  finished_at: TimeMs,
  outcome: Outcome,
  rtt_ms: nullable(DurationMs),
  stages: Type.Array(Stage, { maxItems: 30 }),
  stamp_at: nullable(TimeMs),
  clock_offset_ms: nullable(Type.Number({ minimum: -1e12, maximum: 1e12 })),
  /**
   * The boot in which the test ended, and its times by that boot's monotonic clock. Only these show reliably
   * what else the probe did at the same time.
   */
  boot_id: BootId,
  started_uptime_ms: UptimeMs,
  finished_uptime_ms: UptimeMs,
  detail: ResultDetail,
  reached,
})
export type TestResult = Static<typeof TestResult>

export const MailRoute = strict({ mx: HostName, family: literals('ipv4', 'ipv6') })
export type MailRoute = Static<typeof MailRoute>

/** A test over a single route, without fallback. It is not a `TestResult`, so that it can never vote. */
export const RouteTest = strict({
  id: Uuid,
  monitor_id: Uuid,
  /** The route check's job, which the tests of all its routes share. */
  job_id: Uuid,
  route: MailRoute,
  started_at: TimeMs,
  returned_at: nullable(TimeMs),
  finished_at: TimeMs,
  outcome: Outcome,
  rtt_ms: nullable(DurationMs),
  clock_offset_ms: nullable(Type.Number({ minimum: -1e12, maximum: 1e12 })),
  detail: ResultDetail,
})
export type RouteTest = Static<typeof RouteTest>

/** A message whose reply had not arrived by the latency threshold. */
export const Overdue = strict({ test_id: Uuid, monitor_id: Uuid, started_at: TimeMs, at: TimeMs })
export type Overdue = Static<typeof Overdue>

/** Why a test that is still running cannot send its message, or null once that has ended. It never votes. */
export const AttemptNote = strict({
  test_id: Uuid,
  monitor_id: Uuid,
  started_at: TimeMs,
  failure: nullable(strict({ outcome: Outcome, detail: ResultDetail })),
})
export type AttemptNote = Static<typeof AttemptNote>

/** A reply that arrived after its test had ended. It is a separate record, and the result is unchanged. */
export const LateReturn = strict({
  test_id: Uuid,
  monitor_id: Uuid,
  returned_at: TimeMs,
  rtt_ms: DurationMs,
  stamp_at: nullable(TimeMs),
})
export type LateReturn = Static<typeof LateReturn>

/** A round trip to a reference server, which shows that the probe itself is healthy. */
export const SelfCheck = strict({
  id: Uuid,
  reference: MailAddress,
  started_at: TimeMs,
  returned_at: nullable(TimeMs),
  finished_at: TimeMs,
  outcome: Outcome,
  rtt_ms: nullable(DurationMs),
  boot_id: BootId,
  started_uptime_ms: UptimeMs,
  reached,
})
export type SelfCheck = Static<typeof SelfCheck>

/** What a probe can do. The coordinator derives which tests it can run. */
export const Abilities = strict({
  /** It has a return address and an inbox. */
  return_mail: Type.Boolean(),
  /** The host through which it submits test messages. */
  relay: nullable(HostName),
  /** What went wrong at the last use of the relay. */
  relay_problem: nullable(Type.String({ maxLength: 300 })),
  /** Whether it can make outgoing connections on port 25. */
  port_25: literals('open', 'blocked', 'unknown'),
})
export type Abilities = Static<typeof Abilities>

/** How a probe sends test messages itself, without a relay. */
export const Sending = strict({
  /** Its IP addresses, as far as it knows them. */
  addresses: Type.Array(Type.String({ maxLength: 45, pattern: '^[0-9a-f.:]+$' }), { maxItems: 8 }),
  /** The TXT record to publish. `signing`: the probe has found it in DNS. */
  dkim: nullable(
    strict({ name: HostName, value: Type.String({ maxLength: 1000 }), signing: Type.Boolean() }),
  ),
})
export type Sending = Static<typeof Sending>

export const ProbeNetwork = strict({
  /** Those of its interfaces that are public, or in a network that it may test. */
  addresses: Sending.properties.addresses,
  /** If so, the coordinator sees the proxy's address instead of the probe's. */
  uses_proxy: Type.Boolean(),
})
export type ProbeNetwork = Static<typeof ProbeNetwork>

/** Where a probe receives replies: its own SMTP listener, or a mailbox elsewhere. */
export const InboxSource = Type.Union([
  strict({ kind: Type.Literal('listener') }),
  strict({ kind: Type.Literal('mailbox'), host: Type.String({ maxLength: 255 }) }),
])
export type InboxSource = Static<typeof InboxSource>

const Seconds = Type.Integer({ minimum: 0 })

export const StorageProblem = literals('full', 'failing')
export type StorageProblem = Static<typeof StorageProblem>

export const Health = strict({
  version: Type.String({ maxLength: 40 }),
  inbox_ok: Type.Boolean(),
  inbox_detail: Type.String({ maxLength: 200 }),
  /** Null if it has no inbox that works. */
  inbox_source: Type.Optional(nullable(InboxSource)),
  spool_depth: Type.Integer({ minimum: 0 }),
  tests_running: Type.Integer({ minimum: 0 }),
  clock_offset_ms: nullable(Type.Number({ minimum: -1e12, maximum: 1e12 })),
  clock_error_ms: nullable(Type.Number({ minimum: 0, maximum: 1e12 })),
  abilities: Type.Optional(Abilities),
  sending: Type.Optional(Sending),
  network: Type.Optional(ProbeNetwork),
  /** How many messages an hour it relays for one customer. */
  relay_per_hour: Type.Optional(RelayPerHour),
  /** Null if it works. Omitted while the probe does not use the forward mailbox. */
  forward_mailbox_problem: Type.Optional(nullable(Type.String({ maxLength: 300 }))),
  peer_checks: Type.Optional(PeerChecks),
  /** It cannot record tests, and so runs none. */
  storage_problem: Type.Optional(StorageProblem),
  /** When its inbox last got a message of ours, and any server last answered it on port 25. Null: never. */
  traffic: Type.Optional(strict({ mail_ago_s: nullable(Seconds), port_25_ago_s: nullable(Seconds) })),
  /** For how long its resolver has said that its return domain has no mail server. */
  return_domain_missing_s: Type.Optional(Seconds),
  mail: Type.Optional(MailState),
  /** Of its mailbox and its relay, if they are verified. */
  certificates: Type.Optional(Type.Array(AccountCertificate, { maxItems: 2 })),
  /** While a new address is announced. */
  address: Type.Optional(AddressState),
})
export type Health = Static<typeof Health>
