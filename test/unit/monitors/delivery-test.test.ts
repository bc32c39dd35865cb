/** What a discovery's end-to-end tests need, and for which software the responder is installed. */

import { expect, test } from 'vitest'
import type { DiscoveredService } from '../../../common/wire/discovery.ts'
import { propose } from '../../../coordinator/core/monitors/discovery/propose.ts'
import { softwareOf } from '../../../coordinator/core/monitors/discovery/software.ts'
import { stackOf } from '../../../coordinator/core/monitors/discovery/stacks.ts'
import { fleetProbe } from '../../support/samples/fleet.ts'

const ports = { mx: 25, submission: 465, imap: 993 }
const server = (role: keyof typeof ports, host: string, greeting?: string): DiscoveredService => ({
  role,
  host,
  port: ports[role],
  tls: role === 'mx' ? 'opportunistic' : 'implicit',
  sources: [],
  state: 'ok',
  ms: 1,
  ...(greeting && { greeting }),
})
const reportOf = (services: DiscoveredService[]) => ({ id: '', services, private_addresses: [], notes: [] })

const own = [server('mx', 'mail.acme.example'), server('imap', 'mail.acme.example')]
const atGoogle = [server('mx', 'smtp.google.com'), server('imap', 'imap.gmail.com')]
const atMicrosoft = [
  server('mx', 'acme.mail.protection.outlook.com'),
  server('imap', 'outlook.office365.com'),
]
const atFastmail = [server('mx', 'in1-smtp.messagingengine.com'), server('imap', 'imap.fastmail.com')]
const filter = server('mx', 'mx0a.pphosted.com', '220 mx0a.pphosted.com ESMTP Sendmail')

test.each<[string, string, DiscoveredService[], boolean, string, string[]?]>([
  ['an own server', 'acme.example', own, true, 'roundtrip', []],
  ['no probe that sends', 'acme.example', own, false, 'roundtrip', ['mail_account']],
  ['an own server behind a filter', 'acme.example', [filter], true, 'roundtrip', []],
  ['an address at Google', 'ann@acme.example', atGoogle, true, 'mailbox', []],
  ['a domain at Google', 'acme.example', atGoogle, true, 'mailbox', ['address']],
  [
    'a domain at Microsoft',
    'acme.example',
    atMicrosoft,
    false,
    'mailbox',
    ['oauth', 'address', 'mail_account'],
  ],
  ['a provider without IMAP', 'acme.example', [server('mx', 'mail.protonmail.ch')], true, 'mailbox'],
])('the delivery test for %s', (_, subject, services, returns_mail, role, needs) => {
  const report = reportOf(services)
  const fleet = [fleetProbe({ returns_mail })]
  const { proposals } = propose({ subject, probe_id: 'eu', report }, fleet)
  expect(proposals.find((proposal) => proposal.role === role)?.needs).toEqual(needs)
  // Scripts create what is recommended, and skip what is unavailable.
  for (const { monitor, recommended, status, needs } of proposals) {
    expect(status === 'unavailable').toBe(needs.length > 0)
    if ('address' in monitor.target) expect(recommended).toBe(false)
  }
})

test.each([
  ['220 mail.acme.example ESMTP Postfix (Debian/GNU)', 'postfix'],
  ['220 postfix.acme.example ESMTP Exim 4.96 Mon, 05 Oct 2026', 'exim'],
  ['220 mail.acme.example ESMTP Sendmail 8.17.1.9/8.17.1.9', 'sendmail'],
  ['220 mail.acme.example ESMTP OpenSMTPD', 'opensmtpd'],
  ['220 mail.acme.example ESMTP Postcow', 'mailcow'],
  ['220 acme.example (IMail 12.5.7.59 1-1) NT-ESMTP Server X1', 'imail'],
  ['220 EX1.acme.example Microsoft ESMTP MAIL Service ready at Mon, 5 Oct 2026', 'exchange'],
  ['220 acme.example Microsoft ESMTP MAIL Service, Version: 6.0.3790.4675 ready', 'exchange-event-sink'],
  ['220 exim.acme.example ESMTP', null],
  [undefined, null],
])('the greeting %s shows %s', (greeting, software) =>
  expect(softwareOf([server('mx', 'mail.acme.example', greeting)])).toBe(software),
)

test.each<[string, DiscoveredService[], string | null]>([
  ['Google', atGoogle, 'google'],
  ['Microsoft 365', atMicrosoft, 'microsoft365'],
  ['another provider', atFastmail, 'mailbox'],
  ['a filtering service', [filter], null],
  [
    'a server behind a gateway',
    [
      server('mx', 'gate.acme.example', '220 gate.acme.example ESMTP Postfix'),
      server('imap', 'mail.acme.example', 'The Microsoft Exchange IMAP4 service is ready.'),
    ],
    'exchange',
  ],
])('the software at %s', (_, services, software) => expect(softwareOf(services)).toBe(software))

test.each<[string | null, string, string?]>([
  ['cpanel', '220 host.example ESMTP Exim 4.96 #2\nWe do not authorize the use of this system to transport'],
  [
    'mailinabox',
    "220 box.example ESMTP Hi, I'm a Mail-in-a-Box (Ubuntu/Postfix; see https://mailinabox.email/)",
  ],
  ['directadmin', '220 host.example ESMTP Exim 4.98', '[CAPABILITY IMAP4rev1] Dovecot DA ready.'],
  ['zimbra', '220 host.example ESMTP Postfix', 'host.example Zimbra IMAP4rev1 server ready'],
  ['zimbra', '220 host.example ESMTP Postfix', 'IMAP4rev1 proxy server ready'],
  ['stalwart', '220 host.example Stalwart ESMTP at your service'],
  ['mailcow', '220 host.example ESMTP Postcow'],
  ['exchange', '220 host.example Microsoft ESMTP MAIL Service ready'],
  ['plain', '220 host.example ESMTP OpenSMTPD'],
  [null, '220 Zimbra.example ESMTP Postfix (Debian/GNU)', 'Dovecot ready.'],
  [null, '220 host.example ESMTP Exim 4.96'],
  [null, '220 host.example ESMTP'],
])('the stack is %s for %s', (stack, smtp, imap) =>
  expect(stackOf([server('mx', 'host.example', smtp), server('imap', 'host.example', imap)])).toBe(stack),
)

test('a provider is known by its MX', () =>
  expect([atGoogle, atMicrosoft, atFastmail, [filter]].map(stackOf)).toEqual([
    'google',
    'microsoft365',
    'provider',
    null,
  ]))
