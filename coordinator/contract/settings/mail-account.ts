/** The built-in probe's account at an outside mail provider. */
import { Type } from 'typebox'
import { HostName } from '../../../common/wire/schema.ts'
import { oauthLogins } from '../monitors/login.ts'
import { readPastedHost } from '../monitors/pasted-host.ts'
import { tlsOptions } from '../monitors/tls-options.ts'
import { nameSchemas } from '../names.ts'
import { field, oneOf, orNull, query, Text, Truth } from '../schemas.ts'
import { PlusAddressTest } from './plus-address.ts'
import { line, mailbox, port, secret, verifyTls } from './setting-fields.ts'

/** A port pasted with the host is used unless `port` is also given. */
const readServer = (server: { host?: unknown }) =>
  typeof server.host === 'string' ? { ...server, ...readPastedHost(server.host), ...portOf(server) } : server
const portOf = (server: object) => ('port' in server ? { port: server.port } : {})

const server = (description: string, host: string, ports: { usual: number; rule: string }) =>
  Type.With(
    query({
      host: Type.String({
        ...HostName,
        expects: 'a host name or IP address',
        description: 'Its host name',
        examples: [host],
      }),
      port: Type.Optional(port(`Its port. Default: ${ports.rule}`, ports.usual)),
      tls: Type.Optional(
        field(
          oneOf('starttls', 'implicit', 'none'),
          'How the connection is encrypted. `starttls` must succeed, and `none` sends the login ' +
            'unencrypted. Default: as is usual for the port',
          ports.usual === 993 ? 'implicit' : 'starttls',
        ),
      ),
      verify_tls: verifyTls,
    }),
    { description, read: readServer },
  )

const address = mailbox(
  'The address of the account. Replies to test messages arrive there',
  'scout@example.net',
)
const smtp = server('The server that sends', 'smtp.example.net', {
  usual: 587,
  rule: '587, or 465 with `implicit` and 25 with `none`',
})
const imap = server('The server with the mailbox', 'imap.example.net', {
  usual: 993,
  rule: '993, or 143 with `starttls` or `none`',
})

export const MailAccount = query({
  address,
  user: Type.Optional(line('The user name for both servers. Default: the address', 'scout@example.net')),
  password: Type.Optional(secret('The password, or an app password')),
  ...oauthLogins,
  smtp,
  imap,
  // With its line breaks, because the settings must be accepted as they were read.
  ca: Type.Optional(Type.With(tlsOptions.ca, { verbatim: true })),
})

export const AccountTest = Type.Object({
  ok: field(Truth, 'False if a step failed', true),
  steps: Type.Array(
    Type.Object({
      name: field(
        oneOf('mailbox', 'relay', 'delivery'),
        '`mailbox`: logging in by IMAP. `relay`: logging in by SMTP. `delivery`: a message to the account ' +
          'itself arrives',
        'mailbox',
      ),
      ok: field(Truth, 'Whether it passed', true),
      detail: field(Text, 'What happened', 'logged in to imap.example.net'),
      reason_code: Type.Optional(
        field(Text, 'Why it failed, if known. With `unknown_authority`, `ca` may help', 'unknown_authority'),
      ),
    }),
    { description: 'The steps that were tried, in order' },
  ),
  plus_address: Type.Optional(PlusAddressTest),
})

export const ProviderQuery = query({ address })
export const Provider = Type.Object({
  provider: field(orNull(Text), 'The provider that hosts the address; null if it is not known', 'Fastmail'),
  smtp: Type.Union([smtp, Type.Null()], { description: 'Its SMTP server; null if it is not known' }),
  imap: Type.Union([imap, Type.Null()], { description: 'Its IMAP server; null if it is not known' }),
})

nameSchemas({ MailAccount, MailAccountTest: AccountTest, MailAccountProvider: Provider })
