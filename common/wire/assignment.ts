/** What a probe is told to test: standing assignments, one-off jobs, and where its control trips go. */

import { type Static, Type } from 'typebox'
import { caCharsMax } from '../limits.ts'
import { HostName, literals, MailAddress, nullable, Port, Recipient, strict, TimeMs, Uuid } from './schema.ts'

/** How to make TLS with a server that needs more than the defaults. Capability `connect_options`. */
const tlsOptions = {
  /** Authorities to trust besides the public ones (PEM). */
  ca: Type.Optional(Type.String({ minLength: 1, maxLength: caCharsMax })),
  /** Also accept TLS 1.0 and 1.1, and short keys. */
  legacy_tls: Type.Optional(Type.Boolean()),
}

export const Target = strict({
  address: Recipient,
  /** Where to connect instead of the MX of the address's domain. */
  host: Type.Optional(HostName),
  port: Type.Optional(Port),
  /** `opportunistic` (the default) encrypts if offered; `required` also verifies the certificate. */
  tls: Type.Optional(literals('opportunistic', 'required', 'never')),
  ...tlsOptions,
})
export type Target = Static<typeof Target>

const OAuthText = Type.String({ minLength: 1, maxLength: 500 })
export const OAuthGrant = strict({
  grant: literals('client_credentials', 'refresh_token', 'service_account'),
  token_url: OAuthText,
  client_id: OAuthText,
  scope: Type.Optional(OAuthText),
})
export type OAuthGrant = Static<typeof OAuthGrant>

/** Whom to log in as. The password travels by itself, and is named by its secret. */
export const Login = strict({
  user: Type.String({ minLength: 1, maxLength: 320 }),
  secret: Uuid,
  /**
   * The probe then gets access tokens in the place of a password. This says where the coordinator fetches
   * them, and holds no secret. Capability `connect_options`.
   */
  oauth: Type.Optional(OAuthGrant),
})
export type Login = Static<typeof Login>

/**
 * False: any certificate will do, and a password may travel in plain text. Left out, a certificate must be
 * one that clients trust. On port 25 it need not, as mail servers do not ask, but where `tls` is `required`.
 */
const verify_tls = Type.Optional(Type.Boolean())

export const SmtpTarget = strict({
  /** Whose MX is tested where no host is given. The server is asked whether it takes mail for it. */
  address: Type.Optional(Recipient),
  host: Type.Optional(HostName),
  port: Port,
  /** As between mail servers: `opportunistic` encrypts if offered. */
  tls: literals('implicit', 'starttls', 'none', 'opportunistic', 'required'),
  verify_tls,
  ...tlsOptions,
  auth: Type.Optional(Login),
})
export type SmtpTarget = Static<typeof SmtpTarget>

/** From `warn` on it is a notice, from `fail` on the test fails. */
const Limit = strict({
  warn: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e12 })),
  fail: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e12 })),
})
export type Limit = Static<typeof Limit>

const mailboxAccess = {
  host: HostName,
  port: Port,
  tls: literals('implicit', 'starttls', 'none'),
  verify_tls,
  ...tlsOptions,
  auth: Type.Optional(Login),
}
/** Left out: INBOX. */
const folder = Type.Optional(Type.String({ minLength: 1, maxLength: 200 }))
export const ImapTarget = strict({
  ...mailboxAccess,
  folder,
  messages: Type.Optional(Limit),
  /** The age of the oldest message, in seconds. */
  oldest_s: Type.Optional(Limit),
  quota_percent: Type.Optional(Limit),
})
export type ImapTarget = Static<typeof ImapTarget>
export const Pop3Target = strict({ ...mailboxAccess, messages: Type.Optional(Limit) })
export type Pop3Target = Static<typeof Pop3Target>

/** Where the test mail must be found. Only IMAP has folders. */
export const Mailbox = strict({ ...mailboxAccess, protocol: literals('imap', 'pop3'), auth: Login, folder })
export type Mailbox = Static<typeof Mailbox>
/**
 * The customer's server that sends a message to the probe, with the mailbox's login. Capability `abilities`.
 */
export const Submission = strict({
  host: HostName,
  port: Port,
  tls: mailboxAccess.tls,
  verify_tls,
  ...tlsOptions,
})
export type Submission = Static<typeof Submission>
export const MailboxTarget = strict({
  ...Target.properties,
  mailbox: Mailbox,
  submission: Type.Optional(Submission),
})
export type MailboxTarget = Static<typeof MailboxTarget>

/** What each kind of monitor tests: a mail that must come back or arrive, or a service that must be well. */
export const targets = {
  roundtrip: Target,
  mailbox: MailboxTarget,
  smtp: SmtpTarget,
  imap: ImapTarget,
  pop3: Pop3Target,
} as const
export type Kind = keyof typeof targets
/** These send a mail. The others ask a service. */
export type MailKind = 'roundtrip' | 'mailbox'
export type ServiceKind = Exclude<Kind, MailKind>
export const kinds = Object.keys(targets) as Kind[]
export type TargetOf<K extends Kind> = Static<(typeof targets)[K]>
export type MonitorTarget = TargetOf<Kind>

const Seconds = Type.Integer({ minimum: 1, maximum: 7 * 86_400 })
const PlanRules = strict({
  monitor_id: Uuid,
  period_s: Seconds,
  timeout_s: Seconds,
  slow_s: Seconds,
  retest_wait_s: Seconds,
  hard_confirm_s: Type.Integer({ minimum: 0, maximum: 3600 }),
  open_period_s: Seconds,
  accept_echo: Type.Boolean(),
  /** Turns follow-up tests on (common/follow-up.ts). Capability `follow_ups`. */
  overdue_s: Type.Optional(Seconds),
})
export const planMembers = [...Object.keys(PlanRules.properties), 'kind', 'target']

export type PlanOf<K extends Kind> = Static<typeof PlanRules> & { kind: K; target: TargetOf<K> }
export type TestPlan = Static<typeof PlanRules> & { kind: Kind; target: MonitorTarget }
export const TestPlan = Type.Unsafe<TestPlan>(
  Type.Union(
    kinds.map((kind) => strict({ ...PlanRules.properties, kind: Type.Literal(kind), target: targets[kind] })),
  ),
)

export const withoutFollowUps = ({ overdue_s: _, ...plan }: TestPlan): TestPlan => plan

/** What of a target takes a login: the mailbox that is read, or the service itself. */
export type Access = Partial<
  Pick<SmtpTarget, 'host' | 'port' | 'tls' | 'verify_tls' | 'ca' | 'legacy_tls' | 'auth'>
>
export const accessOf = (target: MonitorTarget): Access =>
  ('mailbox' in target ? target.mailbox : target) as Access

/** The secrets of a test's login: a password, or what the coordinator gets access tokens with. */
export function secretsOf({ target }: { target: MonitorTarget }): string[] {
  const { auth } = accessOf(target)
  return auth === undefined ? [] : [auth.secret]
}

export const usesOAuth = ({ target }: { target: MonitorTarget }): boolean =>
  accessOf(target).auth?.oauth !== undefined

/** The schema has seen to it that the target is of the same kind. */
export const isOfKind = <K extends Kind, P extends { kind: Kind; target: MonitorTarget }>(
  plan: P,
  kind: K,
): plan is P & { kind: K; target: TargetOf<K> } => plan.kind === kind

/** The probe shares its capacity fairly among customers. Capability `fair_share`. */
const customer_id = Type.Optional(Uuid)

/** The standing order that gives a monitor to a probe. */
export const Assignment = strict({
  id: Uuid,
  generation: Type.Integer({ minimum: 1 }),
  epoch_ms: TimeMs,
  phase_ms: Type.Integer({ minimum: 0 }),
  first_slot: Type.Integer({ minimum: 0 }),
  /** The last slot that this assignment runs; null while it has no end. */
  last_slot: nullable(Type.Integer({ minimum: -1 })),
  plan: TestPlan,
  customer_id,
})
export type Assignment = Static<typeof Assignment>

/** `routes`: a survey, with one mail over each route to the target. Its tests never vote. */
export const JobCause = literals('confirm', 'open', 'test_now', 'routes')
export type JobCause = Static<typeof JobCause>

/** A one-off order. It must start before the document's `exp`. */
export const Job = strict({
  id: Uuid,
  cause: JobCause,
  plan: TestPlan,
  customer_id,
  /** Another location has logged in since this one failed: end the back-off. Capability `login_backoff`. */
  retry_login: Type.Optional(Type.Literal(true)),
})
export type Job = Static<typeof Job>

/** Where a control trip goes. */
export const Reference = strict({
  address: MailAddress,
  host: Type.Optional(HostName),
  port: Type.Optional(Port),
})
export type Reference = Static<typeof Reference>
