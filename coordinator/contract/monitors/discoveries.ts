/** A discovery proposes monitors for a domain or a mail address. */

import { type Static, Type } from 'typebox'
import { mailboxError, readMailbox } from '../../../common/typed.ts'
import { discoverySources } from '../../../common/wire/discovery.ts'
import {
  adviceCodes,
  proposalNeeds,
  proposalRoles,
  proposalStatuses,
} from '../../core/monitors/discovery/proposal.ts'
import { knownSoftware } from '../../core/monitors/discovery/software.ts'
import { stacks } from '../../core/monitors/discovery/stacks.ts'
import { nameSchemas } from '../names.ts'
import { CustomerId, field, Id, Int, oneOf, orNull, ProbeId, query, Text, Time, Truth } from '../schemas.ts'
import { monitorSettings } from './monitor-settings.ts'
import { domainPattern, readPastedHost } from './pasted-host.ts'

const localPart = "[!#-'*+\\-/-9=?A-Z^-~.]{1,64}"

const Subject = Type.String({
  maxLength: 254,
  pattern: `^(${localPart}@)?${domainPattern}$`,
  expects: 'a domain or a mail address',
  description: 'A domain, or a mail address to also get complete mailbox checks and the user name for logins',
  examples: ['anna@acme.example'],
  read: readSubject,
  findError: (subject: string) =>
    /^[^@]*\P{ASCII}[^@]*@/u.test(subject) ? mailboxError(subject) : undefined,
})

/** Also accepts `@acme.example` and the URL of the domain's website. */
function readSubject(typed: string): string {
  const text = typed.replace(/^@/, '')
  if (!/^\w+:\/\//.test(text) && text.includes('@')) return readMailbox(text)
  const url = /^\w+:\/\//.test(text) ? text : `https://${text}`
  return readPastedHost(url).host.replace(/^www\.(?=.+\.)/, '')
}

export const NewDiscovery = query({
  subject: Subject,
  customer_id: Type.Optional(
    field(CustomerId, 'The customer it is for. A customer key implies its own; an operator may name none'),
  ),
  probe_id: Type.Optional(field(ProbeId, 'The probe to look from. Default: the least busy one')),
})

const { name, kind, target, mode, retest_wait_s } = monitorSettings

const Login = Type.Object({
  field: field(Text, 'Where in `monitor` to put `{"user": …, "password": …}`', 'target.auth'),
  host: field(
    Text,
    'The server that would receive the password. Have the user confirm it',
    'imap.acme.example',
  ),
  port: field(Int, 'Its port', 993),
  verified: field(Truth, "Whether that server's certificate is trusted. If not, see `untrusted`", true),
})

const Certificate = Type.Object({
  subject: field(Text, 'The name that it was issued for', 'mail.acme.example'),
  issuer: field(Text, 'Who issued it', 'mail.acme.example'),
  valid_until: field(Time, 'When it expires', '2030-10-05T08:30:41.000Z'),
  sha256: field(Text, 'Its fingerprint, for the user to compare', '5E:0B:…:C4'),
  pem: field(
    orNull(Text),
    'The value for `field` that trusts it. Null if the server would fail even then',
    '-----BEGIN CERTIFICATE----- MIIB… -----END CERTIFICATE-----',
  ),
})

const UntrustedServer = Type.Object({
  field: field(Text, 'Where in `monitor` to put the certificate or its CA', 'target.ca'),
  host: field(Text, 'The server', 'imap.acme.example'),
  port: field(Int, 'Its port', 993),
  reason: field(Text, 'Why it is not trusted', 'The certificate of the server is self-signed.'),
  certificate: Type.Union([Certificate, Type.Null()], { description: 'Null if the probe did not report it' }),
})

const Proposal = Type.Object({
  role: field(
    oneOf(...proposalRoles),
    'What it tests. `domain`: its MX records, and whichever servers they name. `mx`: one of those ' +
      'servers. `submission`: one that users send through. `two_way`: a mailbox check that also tests ' +
      'outgoing mail',
    'imap',
  ),
  monitor: Type.Object(
    {
      customer_id: Type.Optional(CustomerId),
      name,
      kind,
      target,
      mode: Type.Optional(mode),
      retest_wait_s: Type.Optional(retest_wait_s),
    },
    { description: 'The body for `POST /v1/monitors`. A mailbox check needs its `logins` filled in first' },
  ),
  recommended: field(Truth, 'Whether it works as it is, and no other recommended proposal covers it', true),
  status: field(
    oneOf(...proposalStatuses),
    'What the probe found. `untrusted`: it answers with a certificate that is not trusted. `private`: the ' +
      'probe may not connect to its address. `untested`: it needs a password or a responder. ' +
      '`unavailable`: it lacks what `needs` lists',
    'ok',
  ),
  needs: Type.Array(oneOf(...proposalNeeds), {
    description:
      'What an `unavailable` proposal lacks. `mail_account`: a probe that can send test messages and ' +
      'receive replies. `forward_mailbox`: a mailbox to forward to. `address`: an existing mailbox, ' +
      'in place of the address and user in `monitor`. `oauth`: an OAuth login in ' +
      '`target.mailbox.auth`. `server`: a server that the user names, because the one in `monitor` is a ' +
      'guess with an untrusted certificate',
    examples: [[]],
  }),
  detail: field(Text, 'The status as a sentence', 'Answered in 48 ms.'),
  sources: Type.Array(oneOf(...discoverySources), {
    description:
      'Where the server was learned. `guess`: it has a usual name, but the domain does not publish it',
    examples: [['srv']],
  }),
  logins: Type.Array(Login, { description: 'The logins that the monitor can have. Discovery never logs in' }),
  untrusted: Type.Array(UntrustedServer, {
    description:
      'The servers whose certificates are not trusted. The monitor fails on them, and sends no login',
    examples: [[]],
  }),
})

const Advice = Type.Object({
  code: field(oneOf(...adviceCodes), 'The kind of problem. More may be added', 'port_25_blocked'),
  text: field(Text, 'The problem and what to do about it', 'The hosting provider probably blocks port 25. …'),
})

export const Discovery = Type.Object({
  id: field(Id, 'The id of the discovery', '01a10b2f-3c1e-7a52-8d77-1c9be04f6a13'),
  customer_id: field(orNull(CustomerId), "The customer it is for; null for an operator's own"),
  probe_id: field(ProbeId, 'The probe that was asked'),
  subject: field(Text, 'The domain or address, with the domain in its ASCII form', 'anna@acme.example'),
  state: field(oneOf('running', 'done', 'failed'), 'Read it again until it is no longer `running`', 'done'),
  failure: field(orNull(Text), 'Why it failed; otherwise null', null),
  provider: field(orNull(Text), 'The mail provider, if it is a well-known one', null),
  software: field(
    Type.Union([oneOf(...knownSoftware), Type.Null()]),
    "The `system` for the responder's installation steps, if the provider or a server's greeting shows it",
    'postfix',
  ),
  stack: field(
    Type.Union([oneOf(...stacks), Type.Null()]),
    'Who manages the mail server: a provider, a hosting panel, a mail stack, or for `plain` only its ' +
      'administrator. Null if the greetings cannot tell, as with Postfix and Exim',
    'cpanel',
  ),
  recommended_test: field(
    Type.Union([oneOf('forward', 'roundtrip'), Type.Null()]),
    'The `role` of the delivery test that lasts on this `stack`. If that is null, ask the user: a ' +
      'round trip suits a server that is configured by hand, and a forward any other',
    'forward',
  ),
  private_addresses: Type.Array(Text, {
    description: 'The addresses of servers that the probe may not connect to, because they are private',
    examples: [[]],
  }),
  proposals: Type.Array(Proposal, { description: 'The monitors that could be created; empty until `done`' }),
  advice: Type.Array(Advice, { description: 'What limits the proposals', examples: [[]] }),
  created_at: field(Time, 'When it was requested', '2026-10-05T08:30:41.502Z'),
  expires_at: field(Time, 'When it is deleted', '2026-10-06T08:30:41.502Z'),
})
export type Discovery = Static<typeof Discovery>

nameSchemas({ Discovery, NewDiscovery, ProposedMonitor: Proposal })
