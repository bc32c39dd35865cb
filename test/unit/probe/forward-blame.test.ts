/** Who is blamed for a bounced forward. The system case `forward-bounces` has real servers. */
import { expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { blameFor } from '../../../probe/forwards/mailbox-bounce.ts'
import { bounceDetail } from '../../../probe/runner/bounce-detail.ts'
import { createMatcher, type MatcherOptions } from '../../../probe/runner/match-mail.ts'
import type { TestEvent } from '../../../probe/runner/round-trip-state.ts'
import { makeTestMail, probe, returnAddress, root } from '../../support/responder/mails.ts'
import { blockedResponse, bounceOf } from '../../support/servers/forwarding-rule.ts'

const mx = 'mx1.hoster.co.uk'
const smartHost = 'smtp.relay.co.uk'
const mailbox = {
  address: 'forwards@operator.example',
  host: 'imap.hoster.co.uk',
  exchangers: [mx, '192.0.2.25'],
}
const to = 'Forwards+0123@Operator.example'
const listed = '554 5.7.1 Client host [192.0.2.7] blocked using zen.spamhaus.org'
const tenantBlocked = '550 5.7.708 Access denied, traffic not accepted from this IP'

function blame(raw: string, servers = mailbox) {
  const report = readReturnedMail(raw, { rootKeysX: [root.x], probeX: probe.x }, () => true)
  if (report.kind !== 'bounce' && report.kind !== 'delayed') return expect.unreachable(report.kind)
  return blameFor({ raw, recipient: report.finalRecipient, detail: bounceDetail(report) }, servers)
}

const bounce = (remote: string | null, response: string, recipient = to) =>
  bounceOf(makeTestMail(), { sender: returnAddress, recipient, response }).replace(
    'Diagnostic-Code',
    remote === null ? '$&' : `Remote-MTA: dns; ${remote}\n$&`,
  )

test.each([
  [null, blockedResponse, 'forward_not_sent'],
  [null, tenantBlocked, 'forward_not_sent'],
  [null, '550 5.7.750 Client blocked from sending from unregistered domains', 'forward_not_sent'],
  [null, '550 5.7.367 Remote server returned not permitted to relay', 'forward_not_sent'],
  [null, '550 5.1.8 Access denied, bad outbound sender', 'forward_not_sent'],
  [null, '550 5.0.0 The from address does not match a verified Sender Identity', 'forward_not_sent'],
  [mx, '451 4.4.1 Connection timed out', 'forward_not_sent'],
  [smartHost, '554 5.7.1 Relay access denied', 'forward_not_sent'],
  [smartHost, '554 5.0.0 Message rejected: Email address is not verified', 'forward_not_sent'],
  [smartHost, '550 5.0.0 Konto gesperrt', 'forward_not_sent'],
  [smartHost, listed, 'forward_not_sent'],
  ['out.hoster.co.uk', '554 5.7.1 Relay access denied', 'forward_not_sent'],
  [mx, listed, 'sender_refused'],
  [null, listed, 'sender_refused'],
  ['MX1.Hoster.co.uk. (192.0.2.25, the server for the domain)', tenantBlocked, 'sender_refused'],
  ['[192.0.2.25]', '550 5.7.25 The IP address has no PTR record', 'sender_refused'],
  ['in-17.hoster.co.uk', '550 5.7.1 Part of their network is on our block list (S3140)', 'sender_refused'],
  [mx, '504 5.5.2 <box>: Helo command rejected: need fully-qualified hostname', 'sender_refused'],
  [mx, '554 5.7.1 <a.example[192.0.2.7]>: Client host rejected: Access denied', 'sender_refused'],
  [mx, '552 5.2.2 Mailbox full', 'mailbox_refused'],
  [null, '450 4.2.1 The user you are trying to contact is receiving mail too quickly', 'mailbox_refused'],
  [mx, '550 5.7.23 SPF validation failed', 'mailbox_refused'],
  [mx, '550 5.7.26 The sender must authenticate with at least one of SPF or DKIM', 'mailbox_refused'],
  [mx, '550 5.0.0 192.0.2.7 is not allowed to send mail from probe.example', 'mailbox_refused'],
  [mx, '550 5.4.1 Recipient address rejected: Access denied', 'mailbox_refused'],
  [mx, '554 5.7.1 Relay access denied', 'mailbox_refused'],
  [mx, `${listed}; Error: open resolver`, 'mailbox_refused'],
  [mx, '554 5.7.1 This message does not meet our delivery requirements', 'refusal_unclear'],
  [null, '550 5.7.26 The sender must authenticate with at least one of SPF or DKIM', 'refusal_unclear'],
  [null, '550 5.0.0 No', 'refusal_unclear'],
  ['198.51.100.1', '550 5.0.0 No', 'refusal_unclear'],
  [smartHost, '550 5.1.1 User unknown', 'refusal_unclear'],
  [mx, '550 5.4.316 Message expired, connection refused(Socket error code 10061)', 'forward_not_sent'],
  [null, '550 5.4.312 Message expired, DNS query failed', 'forward_not_sent'],
  [null, '400 4.4.7 Message delayed', 'forward_not_sent'],
  ['127.0.0.1', '554 5.7.0 Reject, id=1 - spam', 'forward_not_sent'],
  ['10.0.0.5', '554 5.7.1 Client host rejected: Access denied', 'forward_not_sent'],
  [mx, '451 4.4.3 Temporary error in the SPF check', 'mailbox_refused'],
  [mx, '554 5.4.6 Too many hops', 'mailbox_refused'],
  [mx, '550 5.1.1 Unrouteable address', 'mailbox_refused'],
  [null, '450 4.7.1 Greylisted: retry timeout exceeded', 'refusal_unclear'],
  [mx, '554 5.7.1 Sender address [a@probe.example] blocked using dbl.spamhaus.org', 'refusal_unclear'],
  [mx, '550 5.1.0 MailFrom domain is listed in Spamhaus', 'refusal_unclear'],
  [mx, '550 5.7.1 Suspicious due to the very low reputation of the sending domain', 'refusal_unclear'],
  [mx, '554 5.7.0 Blocked - see https://filter.example/lookup?ip=192.0.2.7', 'sender_refused'],
])('%s says %s: %s', (remote, response, expected) => expect(blame(bounce(remote, response))).toBe(expected))

test('a bounce for somebody else is not about the forward', () =>
  expect(blame(bounce(mx, listed, 'ann@private.example'))).toBeUndefined())

test("a server behind the mailbox's MX is not the customer's", () =>
  expect(blame(bounce('store.internal', '550 5.0.0 No').replace('dns;bounces.test', `dns;${mx}`))).toBe(
    'refusal_unclear',
  ))

test("without the mailbox's MX records, no server is known to be the customer's", () =>
  expect(blame(bounce(smartHost, '550 5.0.0 No'), { ...mailbox, exchangers: [] })).toBe('refusal_unclear'))

test.each([
  [`${to}\n  host ${smartHost} [192.0.2.9]\n  550 Account suspended`, 'forward_not_sent'],
  [`<${to}>:\n192.0.2.25 does not like recipient.\nRemote host said: 552 Mailbox full`, 'mailbox_refused'],
])('a bounce without fields is read too: %j', (text, expected) =>
  expect(
    blame(`From: MAILER-DAEMON@acme.example\nSubject: failure notice\n\n${text}\n\n${makeTestMail()}`),
  ).toBe(expected),
)

test("an error that quotes nobody is the reporting server's", () =>
  expect(
    blame(bounce(null, '550 5.3.0').replace('smtp;550 5.3.0', 'X-Postfix; mail transport unavailable')),
  ).toBe('forward_not_sent'))

/** Exim's status says nothing, and it has a diagnostic code only if a server has responded. */
const ofExim = (text: string, fields: string, recipient = to) => `From: Mailer-Daemon@acme.example
Content-Type: multipart/report; report-type=delivery-status; boundary=b

--b

${text}

--b
Content-Type: message/delivery-status

Reporting-MTA: dns; mail.acme.example

Final-Recipient: rfc822;${recipient}
${fields}

--b
Content-Type: message/rfc822

${makeTestMail()}
--b--
`
const failed = 'Action: failed\nStatus: 5.0.0'
const refusedBy = (response: string) =>
  `${failed}\nRemote-MTA: dns; ${mx}\nDiagnostic-Code: smtp; ${response}`
const alias = 'scout@acme.example'
const generated = `The following address(es) failed:\n\n  ${to}\n    (generated from ${alias})`

test.each([
  'retry timeout exceeded',
  "all hosts for 'operator.example' have been failing for a long time (and retry time not reached)",
  'Unrouteable address',
  'Mailing to remote domains not supported',
])('a server that reaches nobody has an outage: %s', (error) =>
  expect(blame(ofExim(`${generated}\n    ${error}`, failed))).toBe('forward_not_sent'),
)

test('a delay notification that shows no refusal does not excuse the timeout', () =>
  expect(
    blame(ofExim(`It has not yet been delivered to:\n\n  ${to}`, 'Action: delayed\nStatus: 4.0.0')),
  ).toBe('forward_not_sent'))

test('the fields may name the alias, and only the text its target', () =>
  expect(blame(ofExim(generated, refusedBy(listed), alias))).toBe('sender_refused'))

test("another recipient's response is not taken for the mailbox's", () => {
  const fields = `${refusedBy(listed)}\n\nFinal-Recipient: rfc822;${to}\n${failed}`
  expect(blame(ofExim(generated, fields, 'ann@private.example'))).toBeUndefined()
})

test.each([
  [`  ${returnAddress}\n    (generated from ${alias})`, true],
  [`  ${returnAddress}\n    (ultimately generated from ${alias})`, true],
  [`${generated}\n    550 <${returnAddress}>: Sender address rejected`, false],
  [`Sender Address:\n  ${returnAddress}\nRecipient Address:\n  ${alias}`, false],
])('with accept_echo, a bounce that says %j is about the echo: %s', async (text, isAboutEcho) => {
  const events: TestEvent[] = []
  const running = {
    order: { kind: 'check', plan: { kind: 'smtp' } },
    state: { course: { acceptEcho: true, forwarded: false } },
  }
  const match = createMatcher({
    trusted: { rootX: root.x, probeX: probe.x },
    tests: { underWay: () => running, take: (_: string, event: TestEvent) => events.push(event) },
    returnAddress: () => returnAddress,
    onOutcome: () => {},
  } as unknown as MatcherOptions)
  const raw = Buffer.from(ofExim(text, refusedBy('554 Relay access denied'), alias))
  await match({ raw, via: 'imap', receivedAtWallMs: 0, receivedAtMonotonicMs: 0 })
  expect(events.map((event) => event.kind === 'bounce' && event.detail.reason_code)).toEqual([
    isAboutEcho ? 'forward_not_sent' : undefined,
  ])
})
