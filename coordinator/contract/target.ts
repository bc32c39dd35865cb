/** Where a monitor's test mail goes: the target of the wire, in every form in which people write it. */
import { type Static, Type } from 'typebox'
import { passwordCharsMax } from '../../common/limits.ts'
import { domainFault, mailboxFault, readMailbox, readServer } from '../../common/typed.ts'
import type { MailboxTarget, MonitorTarget } from '../../common/wire/assignment.ts'
import { HostName, Port, Recipient } from '../../common/wire/schema.ts'
import { field, oneOf } from './schemas.ts'

// A line end would begin another command.
const withoutControls = '^[^\\u0000-\\u001f\\u007f]*$'

/** From `warn` on it is a notice, from `fail` on the test fails. */
function limit(description: string, usual: number) {
  const bound = (meaning: string, example: number) =>
    Type.Optional(field(Type.Integer({ minimum: 1, maximum: 1e12 }), meaning, example))
  return Type.Optional(
    Type.Object(
      {
        warn: bound('From here on it is a notice', Math.floor(usual * 0.9)),
        fail: bound('From here on the test fails', usual),
      },
      { additionalProperties: false, description, examples: [{ fail: usual }] },
    ),
  )
}

/** In requests. Answers leave the password out. */
const Login = Type.Object(
  {
    user: Type.String({
      minLength: 1,
      maxLength: 320,
      pattern: withoutControls,
      expects: 'the name of an account',
      description: 'The account. Make one for this test alone',
      examples: ['scout@acme.example'],
    }),
    password: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: passwordCharsMax,
        pattern: withoutControls,
        verbatim: true,
        writeOnly: true,
        expects: `a password of 1 to ${passwordCharsMax} characters on one line`,
        description:
          'Stored encrypted, and never shown. A change of the target may leave it out while host, port and ' +
          'user stay the same, and TLS protects it no less',
        examples: ['correct horse battery staple'],
      }),
    ),
  },
  {
    additionalProperties: false,
    description: 'Whom to log in as. Left out: the test ends before a login',
    examples: [{ user: 'scout@acme.example', password: 'correct horse battery staple' }],
  },
)

type WithPassword<T> = Omit<T, 'auth'> & { auth?: Static<typeof Login> }
/** The target of a monitor in requests and answers. login.ts has the way from and to the stored one. */
export type ApiTarget =
  | WithPassword<Exclude<MonitorTarget, MailboxTarget>>
  | (Omit<MailboxTarget, 'mailbox'> & { mailbox: WithPassword<MailboxTarget['mailbox']> })

type TargetRequest = { address?: unknown; host?: unknown; port?: unknown; tls?: unknown }

/** As mail programs call it. */
const readTls = (tls: string): string => (/^ssl(\/tls)?$/i.test(tls) ? 'implicit' : tls)

const host = (description: string, example: string) =>
  Type.String({
    ...HostName,
    // A colon stands in IPv6 addresses only, which have two or more.
    pattern: '^([A-Za-z0-9._-]+|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f.:]*)$',
    expects: 'the name or IP address of a mail server',
    description,
    examples: [example],
    fault: hostFault,
  })
const port = (example: number) =>
  Type.Integer({ ...Port, description: 'Left out: that of the protocol and its TLS', examples: [example] })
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

const Mailbox = Type.Unsafe<WithPassword<MailboxTarget['mailbox']>>({
  ...Type.Object(
    {
      protocol: field(oneOf('imap', 'pop3'), 'How it is read. IMAP sees a mail as it arrives', 'imap'),
      host: host('The server that keeps the mailbox', 'imap.acme.example'),
      port: Type.Optional(port(993)),
      tls: Type.Optional(
        field(
          { ...oneOf('implicit', 'starttls', 'none'), read: readTls },
          'Left out: that of the port, or `implicit`',
          'implicit',
        ),
      ),
      verify_tls: Type.Optional(
        field(Type.Boolean(), 'Whether the certificate must be one that clients trust. Left out: true', true),
      ),
      auth: Login,
      folder: folder('`imap`: where the mail is delivered. Left out: INBOX'),
    },
    { additionalProperties: false },
  ),
  description: '`mailbox`: where the test mail is looked for, and deleted',
  read: readTarget,
})

/** Every member of every kind. `membersOf` in monitor-kinds.ts says which belong to which. */
export const Target = Type.Unsafe<ApiTarget>({
  ...Type.Object(
    {
      address: Type.Optional(
        Type.String({
          ...Recipient,
          expects: 'a mail address',
          description:
            "`roundtrip`: the test address on the customer's mail system, which a responder answers. " +
            '`mailbox`: the address whose mail arrives in `mailbox`. ' +
            '`smtp`: the server is asked whether it takes mail for it',
          examples: ['scout@acme.example'],
          read: readMailbox,
          fault: mailboxFault,
        }),
      ),
      host: Type.Optional(
        host(
          "The server. Left out, where there is an address: the MX of the address's domain",
          'mx.acme.example',
        ),
      ),
      port: Type.Optional(port(25)),
      tls: Type.Optional(
        field(
          {
            ...oneOf('opportunistic', 'required', 'never', 'implicit', 'starttls', 'none'),
            read: readTls,
          },
          'Mail to an MX: `opportunistic` (also when left out) encrypts if the server offers it, ' +
            '`required` fails without a good certificate, `never` is plain text. Services: `implicit` from ' +
            'the first byte, `starttls`, or `none`',
          'opportunistic',
        ),
      ),
      verify_tls: Type.Optional(
        field(
          Type.Boolean(),
          'Services: whether the certificate must be one that clients trust. Left out: true, but on port ' +
            '25 only where `tls` is `required`',
          true,
        ),
      ),
      auth: Type.Optional(Login),
      folder: folder('`imap`: the folder that is opened after the login. Left out: INBOX'),
      messages: limit('`imap`, `pop3`: how many messages the mailbox may hold', 5000),
      oldest_s: limit('`imap`: how old the oldest message may be, in seconds', 86_400),
      quota_percent: limit('`imap`: how full the mailbox may be, in percent', 95),
      mailbox: Type.Optional(Mailbox),
    },
    { additionalProperties: false },
  ),
  description: 'What is tested. Each kind has its own members',
  examples: [{ address: 'scout@acme.example' }],
  read: readTarget,
})

const schemePorts: Record<string, number> = { imap: 143, imaps: 993, pop3: 110, pop3s: 995 }

/** The port that `imaps://` names. Mail goes to port 25, whatever stands before its server. */
function schemePort({ address, port, tls }: TargetRequest, host: string): number | undefined {
  const scheme = /^\W*(\w+):\/\//.exec(host)?.[1]?.toLowerCase() ?? ''
  if (port !== undefined || tls !== undefined) return undefined
  return scheme === 'smtps' && address === undefined ? 465 : schemePorts[scheme]
}

/** Takes the port from `host:port`. If `port` says another, only the caller can know which is meant. */
function readTarget(target: TargetRequest): TargetRequest {
  if (typeof target.host !== 'string') return target
  const { host, port = schemePort(target, target.host) } = readServer(target.host)
  if (port === undefined) return { ...target, host }
  return target.port === undefined || target.port === port ? { ...target, host, port } : target
}

function hostFault(host: string): string | undefined {
  const { port } = readServer(host)
  return port === undefined
    ? domainFault(host)
    : `names port ${port}, and port is another: leave one of them out`
}
