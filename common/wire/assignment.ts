/** What a probe is asked to test: assignments, one-off jobs, and reference servers for self-checks. */

import { type Static, type TObject, type TSchema, Type } from 'typebox'
import { caCharsMax } from '../limits.ts'
import { type Definitions, type Kind, kinds, monitorTypes, tlsModesOf } from '../monitor-types/kinds.ts'
import { AccountServer } from './probe-mail.ts'
import { HostName, literals, MailAddress, nullable, Port, Recipient, strict, TimeMs, Uuid } from './schema.ts'

const OAuthText = Type.String({ minLength: 1, maxLength: 500 })
export const OAuthGrant = strict({
  grant: literals('client_credentials', 'refresh_token', 'service_account'),
  token_url: OAuthText,
  client_id: OAuthText,
  scope: Type.Optional(OAuthText),
})
export type OAuthGrant = Static<typeof OAuthGrant>

/** A login. The password is sent separately, and `secret` is its id. */
export const Login = strict({
  user: Type.String({ minLength: 1, maxLength: 320 }),
  secret: Uuid,
  /**
   * If set, the probe gets access tokens instead of a password. This says where the coordinator fetches them,
   * and contains no secret.
   */
  oauth: Type.Optional(OAuthGrant),
})
export type Login = Static<typeof Login>

/** At `warn` the monitor gets a warning, and at `fail` the test fails. */
const Limit = strict({
  warn: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e12 })),
  fail: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e12 })),
})
export type Limit = Static<typeof Limit>

const tlsFields = {
  /**
   * False: any certificate is accepted, and a password may be sent in plain text. By default the certificate
   * must be trusted, except on port 25 without `tls: required`, where mail servers do not check it either.
   */
  verify_tls: Type.Boolean(),
  /** CAs to trust in addition to the public ones (PEM). */
  ca: Type.String({ minLength: 1, maxLength: caCharsMax }),
  /** Also accept TLS 1.0 and 1.1, and short keys. */
  legacy_tls: Type.Boolean(),
}
const server = {
  host: HostName,
  port: Port,
  tls: literals('implicit', 'starttls', 'none'),
  ...Type.Partial(Type.Object(tlsFields)).properties,
}
/** Default: INBOX. */
const Folder = Type.String({ minLength: 1, maxLength: 200 })

/** Where the test message must arrive. Only IMAP has folders. */
const Mailbox = strict({
  ...server,
  protocol: literals('imap', 'pop3'),
  auth: Login,
  folder: Type.Optional(Folder),
})
export type Mailbox = Static<typeof Mailbox>
/** The server that sends a message to the probe, with the mailbox's login. */
const Submission = strict(server)
export type Submission = Static<typeof Submission>

const targetFields = {
  address: Recipient,
  /** Where to connect. Default: the MX of the address's domain. */
  host: HostName,
  port: Port,
  /** Instead of a host or an address: the domain whose MX records are followed. */
  domain: HostName,
  /** The domain's servers are looked up, but not contacted. */
  dns_only: Type.Boolean(),
  /** The domain may lack MX records, so that its own address gets its mail. */
  implicit_mx: Type.Boolean(),
  ...tlsFields,
  auth: Login,
  folder: Folder,
  messages: Limit,
  /** The age of the oldest message, in seconds. */
  oldest_s: Limit,
  quota_percent: Limit,
  mailbox: Mailbox,
  submission: Submission,
}

type AllFields<K extends Kind> = Static<TObject<typeof targetFields>> & { tls: keyof Definitions[K]['ports'] }
type Flat<T> = { [Name in keyof T]: T[Name] }
export type TargetOf<K extends Kind> = {
  [Each in Kind]: Flat<
    Partial<Pick<AllFields<Each>, Definitions[Each]['fields'][number]>> &
      Pick<AllFields<Each>, Definitions[Each]['required'][number]>
  >
}[K]
export type MonitorTarget = TargetOf<Kind>

function targetSchema(kind: Kind) {
  const { fields, required } = monitorTypes[kind]
  const schemas: Record<string, TSchema> = { ...targetFields, tls: literals(...tlsModesOf(kind)) }
  const schemaOf = (name: string) => schemas[name] ?? Type.Never()
  return strict(
    Object.fromEntries(
      fields.map((name) => [name, required.includes(name) ? schemaOf(name) : Type.Optional(schemaOf(name))]),
    ),
  )
}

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
  /** Turns follow-up tests on (common/follow-up.ts). */
  overdue_s: Type.Optional(Seconds),
})
export const planFields = [...Object.keys(PlanRules.properties), 'kind', 'target']

export type PlanOf<K extends Kind> = Static<typeof PlanRules> & { kind: K; target: TargetOf<K> }
export type TestPlan = Static<typeof PlanRules> & { kind: Kind; target: MonitorTarget }
export const TestPlan = Type.Unsafe<TestPlan>(
  Type.Union(
    kinds.map((kind) =>
      strict({ ...PlanRules.properties, kind: Type.Literal(kind), target: targetSchema(kind) }),
    ),
  ),
)

export const withoutFollowUps = ({ overdue_s: _, ...plan }: TestPlan): TestPlan => plan

/** The part of a target that takes a login: the mailbox that is read, or the service itself. */
export type Access = Partial<
  Pick<TargetOf<'smtp'>, 'host' | 'port' | 'tls' | 'verify_tls' | 'ca' | 'legacy_tls' | 'auth'>
>
export const accessOf = (target: MonitorTarget): Access =>
  ('mailbox' in target ? target.mailbox : target) as Access

/** The ids of a test's secrets: a password, or the credentials for getting access tokens. */
export function secretsOf({ target }: { target: MonitorTarget }): string[] {
  const { auth } = accessOf(target)
  return auth === undefined ? [] : [auth.secret]
}

export const usesOAuth = ({ target }: { target: MonitorTarget }): boolean =>
  accessOf(target).auth?.oauth !== undefined

/** The schema guarantees that the target is of the same kind. */
export const isOfKind = <K extends Kind, P extends { kind: Kind; target: MonitorTarget }>(
  plan: P,
  kind: K,
): plan is P & { kind: K; target: TargetOf<K> } => plan.kind === kind

/** The probe shares its capacity fairly among customers. Assignments that it stored before 0.3 have none. */
const customer_id = Type.Optional(Uuid)

/** Assigns a monitor's scheduled tests to a probe. */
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

/** `routes` is a route check, which tests each route to the target. Its tests never vote. */
export const JobCause = literals('confirm', 'open', 'test_now', 'routes')
export type JobCause = Static<typeof JobCause>

/** A one-off test. It must start before the document's `exp`. */
export const Job = strict({
  id: Uuid,
  cause: JobCause,
  plan: TestPlan,
  customer_id,
  /** Ends the backoff, as another location logged in since this one failed. */
  retry_login: Type.Optional(Type.Literal(true)),
})
export type Job = Static<typeof Job>

export const Reference = strict({
  address: MailAddress,
  host: Type.Optional(HostName),
  port: Type.Optional(Port),
})
export type Reference = Static<typeof Reference>

/** The operator's IMAP mailbox in which forwarded test messages arrive. */
export const ForwardMailbox = strict({
  address: MailAddress,
  ...AccountServer.properties,
  ca: Type.Optional(tlsFields.ca),
  folder: Type.String({ minLength: 1, maxLength: 1000 }),
  user: Type.String({ minLength: 1, maxLength: 1000 }),
  /** The id of its password or, with `uses_oauth`, of its access tokens. */
  secret: Uuid,
  uses_oauth: Type.Boolean(),
})
export type ForwardMailbox = Static<typeof ForwardMailbox>
