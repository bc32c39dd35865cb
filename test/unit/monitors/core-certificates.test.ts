import { expect, it } from 'vitest'
import { warnFromMs } from '../../../common/certificate-warning.ts'
import { dayMs } from '../../../common/durations.ts'
import {
  type CertificateTest,
  certificatesOf,
  expiryWarning,
  needsExpiryWarning,
  urgencyOf,
} from '../../../coordinator/core/monitors/certificates.ts'

const nowMs = Date.UTC(2026, 11, 21, 12)
const lasting = (days: number, leftDays: number) => ({
  subject: 'mail.acme.example',
  issuer: 'R11',
  valid_from: nowMs + (leftDays - days) * dayMs,
  valid_until: nowMs + leftDays * dayMs,
})
const met = (
  host: string,
  address: string,
  leftDays: number,
  more: Partial<CertificateTest> = {},
): CertificateTest => ({
  probe_id: 'p',
  region: 'eu',
  port: 993,
  started_ms: nowMs,
  outcome: 'ok',
  detail: { mx: host, address, certificate: lasting(90, leftDays) },
  ...more,
})

it.each([
  [398, 21],
  [200, 21],
  [90, 12],
  [47, 11.75],
  [6, 1.5],
])('a certificate valid for %d days has a warning for the last %d', (days, noticeDays) => {
  const certificate = lasting(days, 0)
  expect((certificate.valid_until - warnFromMs(certificate)) / dayMs).toBe(noticeDays)
})

it.each([
  [21, 'normal', 'expires on 11 Jan 2027, in 21 days'],
  [3.1, 'normal', 'expires on 24 Dec 2026, in 3 days'],
  [3, 'high', 'expires on 24 Dec 2026, in 3 days'],
  [1.5, 'high', 'expires on 23 Dec 2026, in 1 day'],
  [1, 'highest', 'expires on 22 Dec 2026, in 1 day'],
  [0.2, 'highest', 'expires on 21 Dec 2026, in less than a day'],
  [0, 'highest', 'expired on 21 Dec 2026'],
  [-40, 'highest', 'expired on 11 Nov 2026'],
])('with %d days left, a warning has %s urgency: %s', (leftDays, urgency, end) => {
  const [seen] = certificatesOf([met('mail.acme.example', '192.0.2.1', leftDays)])
  if (seen === undefined) throw new Error('nothing was seen')
  expect(urgencyOf(seen, nowMs)).toBe(urgency)
  expect(expiryWarning(seen, nowMs)).toBe(
    `the certificate of mail.acme.example on port 993 ${end}: renew it and make sure that the server uses the new one`,
  )
})

it.each<[string, number, Partial<CertificateTest>, string, boolean]>([
  ['that ends soon', 5, {}, 'R11', true],
  ['that has long to go', 60, {}, 'R11', false],
  ['that has expired, and other mail servers take it', -5, { port: 25 }, 'R11', true],
  ['by which the test fails', -5, { outcome: 'tls' }, 'R11', false],
  ['that is self-signed and trusted, and will fail the test', 5, {}, 'mail.acme.example', true],
])('a certificate %s', (_, leftDays, more, issuer, isTold) => {
  const [seen] = certificatesOf([met('mail.acme.example', '192.0.2.1', leftDays, more)])
  expect(seen && needsExpiryWarning({ ...seen, issuer }, nowMs)).toBe(isTold)
})

it('a self-signed certificate that is taken without verification gets no warning', () => {
  const [seen] = certificatesOf([met('mail.acme.example', '192.0.2.1', -900, { port: 25 })])
  const selfSigned = { issuer: 'mail.acme.example', problem: 'is self-signed' }
  expect(seen && needsExpiryWarning({ ...seen, ...selfSigned }, nowMs)).toBe(false)
})

it('each machine behind a name counts with its latest certificate, and identical ones count once', () => {
  const old = { started_ms: nowMs - dayMs, region: 'us' }
  const seen = certificatesOf([
    met('mail.acme.example', '192.0.2.1', 5, old),
    met('mail.acme.example', '192.0.2.1', 85),
    met('mail.acme.example', '192.0.2.2', 5, old),
    met('mail.acme.example', '192.0.2.3', 85),
    met('mx2.acme.example', '192.0.2.4', 85),
    met('mx3.acme.example', '192.0.2.5', 0, { detail: { mx: 'mx3.acme.example' } }),
  ])
  expect(seen.map(({ host, region, valid_until }) => [host, region, (valid_until - nowMs) / dayMs])).toEqual([
    ['mail.acme.example', 'eu', 85],
    ['mx2.acme.example', 'eu', 85],
    ['mail.acme.example', 'us', 5],
  ])
})
