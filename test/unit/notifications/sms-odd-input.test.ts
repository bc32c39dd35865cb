/** Names and responses as they really occur. */
import { expect, test } from 'vitest'
import type { CauseFacts } from '../../../coordinator/core/incidents/cause-facts.ts'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { alertOn, subjectWith } from '../../support/sms/alerts.ts'
import { domain, link, sentText } from '../../support/sms/scene.ts'

const longName = 'Northwind Traders International Pty Ltd'

test.each([
  [
    'IMAP outlook.office365.com',
    'outlook.office365.com',
    longName,
    'Northwind Traders...: IMAP outlook.office365.com',
  ],
  [`Round trip ${domain}`, domain, longName, `Northwind...: Round trip ${domain}`],
  ['Incoming mail round trip', domain, longName, `Incoming mail round trip (${domain})`],
  ['Mail', 'mail.example', longName, 'Northwind Traders International...: Mail (mail.example)'],
])('staff can tell whose "%s" at %s is down, and keep the link', (monitor_name, domain, name, shown) => {
  const subject = subjectWith(undefined, { monitor_name, domain, customer: { id: 'c1', name } })
  const alert = { ...alertOn(subject, { is_team: true }), unacknowledged_ms: 600_000 }
  const text = sentText(alert, link)
  expect([text.split(': connection refused')[0], text.endsWith(link)]).toEqual([`DOWN ${shown}`, true])
})

test("a provider's host never stands in for the customer", () => {
  const customer = { id: 'c1', name: 'Steuerberatungsgesellschaft Nord' }
  const subject = subjectWith(undefined, { monitor_name: 'IMAP', domain: 'outlook.office365.com', customer })
  const alert = { ...alertOn(subject, { is_team: true }), unacknowledged_ms: 600_000 }
  expect(sentText(alert, link)).toMatch(/^DOWN Steuerberatungsgesellschaft/)
})

test('a domain or host is named once', () => {
  const system = {
    name: domain,
    part: `Mail servers of ${domain}`,
    others: { down: [], unclear: [], well: [] },
  }
  const subject = subjectWith({ code: 'no_connection', reason_code: 'connection_refused', host: domain })
  expect(sentText({ ...alertOn(subject), system } as Alert)).toContain(
    `DOWN Mail servers of ${domain}: connection refused.`,
  )
})

test.each<[CauseFacts['code'], string, string]>([
  [
    'refused',
    '550-5.7.26 This mail has been\n550 5.7.26 blocked',
    'mail rejected: "550 5.7.26 This mail has been blocked"',
  ],
  ['refused', '550 Attachment type is blacklisted', 'mail rejected: "'],
  ['refused', '550 Your IP is blacklisted', 'mail rejected, blocklisted'],
  ['deferred', '451 greylist daemon unavailable', 'mail deferred: "'],
  [
    'deferred',
    '452 4.3.1 Insufficient system resources (UsedDiskSpace[C:\\Queue])',
    'mail deferred, disk full',
  ],
  [
    'deferred',
    '450 4.2.1 <DATA>: Data command rejected: The user is receiving mail too quickly',
    'too quickly"',
  ],
])('%s with %j', (code, response, shown) => {
  expect(sentText(alertOn(subjectWith({ code, response })))).toContain(shown)
})
