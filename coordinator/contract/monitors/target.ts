/** The API schema of a monitor's target: the wire format, plus other notations that users may enter. */

import { type Static, Type } from 'typebox'
import { domainError, mailboxError, readMailbox } from '../../../common/typed.ts'
import type { MonitorTarget, TargetOf } from '../../../common/wire/assignment.ts'
import { HostName, Port, Recipient } from '../../../common/wire/schema.ts'
import { nameSchemas } from '../names.ts'
import { field, oneOf, Seconds } from '../schemas.ts'
import { Login } from './login.ts'
import { domainPattern, includesLogin, readPastedHost } from './pasted-host.ts'
import { tlsOptions } from './tls-options.ts'

/** Reaching `warn` raises a warning, and reaching `fail` fails the test. */
function limit(description: string, usual: number, Amount = Type.Integer({ minimum: 1, maximum: 1e12 })) {
  const bound = (meaning: string, example: number) => Type.Optional(field(Amount, meaning, example))
  return Type.Optional(
    Type.Object(
      {
        warn: bound('Show a warning at or above this value', Math.floor(usual * 0.9)),
        fail: bound('Fail the test at or above this value', usual),
      },
      { additionalProperties: false, description, examples: [{ fail: usual }] },
    ),
  )
}

type WithPassword<T> = Omit<T, 'auth'> & { auth?: Static<typeof Login> }
/** A monitor's target in requests and responses. manage/monitors/login.ts converts the stored form. */
export type ApiTarget =
  | WithPassword<Exclude<MonitorTarget, TargetOf<'mailbox'>>>
  | (Omit<TargetOf<'mailbox'>, 'mailbox'> & { mailbox: WithPassword<TargetOf<'mailbox'>['mailbox']> })

type TargetRequest = { address?: unknown; host?: unknown; port?: unknown; tls?: unknown; auth?: unknown }

/** Accepts "SSL" and "SSL/TLS", the names that mail clients use for implicit TLS. */
const readTls = (tls: string): string => (/^ssl(\/tls)?$/i.test(tls) ? 'implicit' : tls)

const host = (description: string, example: string) =>
  Type.String({
    ...HostName,
    // Colons are allowed only in IPv6 addresses, which have at least two.
    pattern: '^([A-Za-z0-9._-]+|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f.:]*)$',
    expects: 'the name or IP address of a mail server',
    description,
    examples: [example],
    findError: hostError,
  })
const Domain = Type.String({
  maxLength: 253,
  pattern: `^${domainPattern}$`,
  expects: 'a domain',
  description:
    'SMTP checks only, instead of `host`: check the servers that the MX records of this domain name, and ' +
    'fail if it has none',
  examples: ['acme.example'],
  read: (text: string) => readPastedHost(text.replace(/^@/, '')).host,
  findError: domainError,
})
const port = (example: number) =>
  Type.Integer({ ...Port, description: 'Default: set by protocol and TLS mode', examples: [example] })
const folder = (description: string) =>
  Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 200,
      expects: 'the name of a folder',
      description,
      examples: ['INBOX'],
    }),
  )

const connection = (examplePort: number, exampleTls: 'implicit' | 'starttls', defaultTls: string) => ({
  port: Type.Optional(port(examplePort)),
  tls: Type.Optional(
    field(
      { ...oneOf('implicit', 'starttls', 'none'), read: readTls },
      `The TLS mode. Default: ${defaultTls}`,
      exampleTls,
    ),
  ),
  verify_tls: Type.Optional(
    field(Type.Boolean(), 'Require a valid, trusted certificate. On by default', true),
  ),
  ...tlsOptions,
})

const Mailbox = Type.Unsafe<WithPassword<TargetOf<'mailbox'>['mailbox']>>({
  ...Type.Object(
    {
      protocol: field(oneOf('imap', 'pop3'), 'How to read the mailbox. IMAP sees new mail at once', 'imap'),
      host: host('The server that hosts the mailbox', 'imap.acme.example'),
      ...connection(993, 'implicit', 'the usual mode for the port, otherwise `implicit`'),
      auth: Login,
      folder: folder('IMAP only: the folder that the test message is delivered to. Default: INBOX'),
    },
    { additionalProperties: false },
  ),
  description:
    'Mailbox checks only: the mailbox in which the probe looks for the test message and then deletes it',
  read: readTarget,
})

const Submission = Type.Unsafe<NonNullable<TargetOf<'mailbox'>['submission']>>({
  ...Type.Object(
    {
      host: host('The server through which the user of the mailbox sends mail', 'smtp.acme.example'),
      ...connection(587, 'starttls', '`implicit` on ports 465 and 2465, otherwise `starttls`'),
    },
    { additionalProperties: false },
  ),
  description:
    "Mailbox checks only: also test outgoing mail. The probe logs in here with the mailbox's " +
    'login, and sends a message to its own return address',
  read: readTarget,
})

/** The fields of all monitor types together. Each type lists the ones that it accepts. */
export const Target = Type.Unsafe<ApiTarget>({
  ...Type.Object(
    {
      address: Type.Optional(
        Type.String({
          ...Recipient,
          expects: 'a mail address',
          description:
            'For a round trip, the test address that the responder handles. For a mailbox check, an ' +
            'address that delivers to the mailbox. For outgoing mail, the sender. For an SMTP check, a ' +
            'recipient that the server must accept',
          examples: ['scout@acme.example'],
          read: readMailbox,
          findError: mailboxError,
        }),
      ),
      host: Type.Optional(
        host(
          "The host name or IP address of the server. If it is optional, the default is the address's MX",
          'mx.acme.example',
        ),
      ),
      domain: Type.Optional(Domain),
      dns_only: Type.Optional(
        field(
          Type.Boolean(),
          'With `domain`: only look its mail servers up, without connecting. For probes whose port 25 ' +
            'is blocked',
          false,
        ),
      ),
      implicit_mx: Type.Optional(
        field(
          Type.Boolean(),
          'With `domain`: it needs no MX record, because its own address receives its mail',
          false,
        ),
      ),
      port: Type.Optional(port(25)),
      tls: Type.Optional(
        field(
          {
            ...oneOf('opportunistic', 'required', 'never', 'implicit', 'starttls', 'none'),
            read: readTls,
          },
          'The TLS mode. For delivery to an MX: `opportunistic` (the default) encrypts if the server ' +
            'offers it, `required` fails without a valid certificate, `never` uses plain text. For service ' +
            'checks and outgoing mail: `implicit` (TLS from the start), `starttls` or `none`',
          'opportunistic',
        ),
      ),
      verify_tls: Type.Optional(
        field(
          Type.Boolean(),
          'Service checks and outgoing mail only: require a valid, trusted certificate. On by default, ' +
            'except on port 25 unless `tls` is `required`',
          true,
        ),
      ),
      ...tlsOptions,
      auth: Type.Optional(Login),
      folder: folder('IMAP only: the folder to open after login. Default: INBOX'),
      messages: limit('IMAP and POP3 only: limits on the number of messages in the mailbox', 5000),
      oldest_s: limit(
        'IMAP only: limits on the age of the oldest message, in seconds',
        86_400,
        Seconds(1, 1e12),
      ),
      quota_percent: limit('IMAP only: limits on quota usage, in percent', 95),
      mailbox: Type.Optional(Mailbox),
      submission: Type.Optional(Submission),
    },
    { additionalProperties: false },
  ),
  description: 'What to test. The available fields depend on the monitor type',
  examples: [{ address: 'scout@acme.example' }],
  read: readTarget,
})

const schemePorts: Record<string, number> = { imap: 143, imaps: 993, pop3: 110, pop3s: 995 }

/** The port of a scheme like `imaps://`. Delivery to an address ignores `smtps://` and uses port 25. */
function schemePort({ address, port, tls, auth }: TargetRequest, host: string): number | undefined {
  const scheme = /^\W*(\w+):\/\//.exec(host)?.[1]?.toLowerCase() ?? ''
  if (port !== undefined || tls !== undefined) return undefined
  return scheme === 'smtps' && (address === undefined || auth !== undefined) ? 465 : schemePorts[scheme]
}

/** Splits `host:port`. If that conflicts with `port`, the target is left for validation to reject. */
function readTarget(target: TargetRequest): TargetRequest {
  if (typeof target.host !== 'string') return target
  const { host, port = schemePort(target, target.host) } = readPastedHost(target.host)
  if (port === undefined) return { ...target, host }
  return target.port === undefined || target.port === port ? { ...target, host, port } : target
}

function hostError(host: string): string | undefined {
  if (includesLogin(host)) return 'includes a login: enter the user and password in their own fields'
  const { port } = readPastedHost(host)
  return port === undefined
    ? domainError(host)
    : `includes port ${port}, which differs from the port field: remove one of them`
}

nameSchemas({ Target, TargetMailbox: Mailbox, TargetSubmission: Submission })
