import { expect, it } from 'vitest'
import { readCertificate } from '../../../common/dialogue/certificate.ts'
import { timeMsMax } from '../../../common/limits.ts'

const peer = {
  subject: { CN: 'mx.acme.example' } as never,
  issuer: { O: 'Example Trust', CN: 'R11' } as never,
  subjectaltname: 'DNS:mx.acme.example, DNS:*.acme.example, IP Address:192.0.2.1',
  valid_from: 'Nov 23 00:00:00 2026 GMT',
  valid_to: 'Feb 21 23:59:59 2027 GMT',
}
const refused = (code: string, day = '2027-01-01') => ({
  code,
  host: 'mail.acme.example',
  nowMs: Date.parse(day),
})

it.each([
  ['CERT_HAS_EXPIRED', '2027-03-01', 'expired on 21 Feb 2027'],
  ['CERT_HAS_EXPIRED', '2027-01-01', 'has an expired CA certificate in its chain'],
  ['CERT_NOT_YET_VALID', '2026-11-01', 'is not valid before 23 Nov 2026'],
  [
    'ERR_TLS_CERT_ALTNAME_INVALID',
    '2027-01-01',
    'is for mx.acme.example, *.acme.example, not for mail.acme.example',
  ],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', '2027-01-01', 'is self-signed'],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', '2027-01-01', 'was issued by an unknown authority, R11'],
  [
    'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
    '2027-01-01',
    'was issued by an unknown authority, R11, or the server does not send its intermediate certificates',
  ],
  ['CERT_REVOKED', '2027-01-01', 'cannot be verified (CERT_REVOKED)'],
])('%s on %s: the certificate %s', (code, day, problem) => {
  expect(readCertificate(peer, refused(code, day))?.problem).toBe(problem)
})

it('a valid certificate has no problem, and without a common name is named by its first host', () => {
  expect(readCertificate({ ...peer, subject: {} as never }, undefined)).toEqual({
    subject: 'mx.acme.example',
    issuer: 'R11',
    valid_from: Date.UTC(2026, 10, 23),
    valid_until: Date.UTC(2027, 1, 21, 23, 59, 59),
  })
})

it('any certificate text from a server fits into a result', () => {
  const wild = { CN: [`\u202e${'x'.repeat(500)}`, 'y'] } as never
  const odd = { ...peer, subject: wild, issuer: wild, valid_to: 'Dec 31 23:59:59 9999 GMT' }
  const certificate = readCertificate({ ...odd, valid_from: 'Jan  1 00:00:00 1950 GMT' }, undefined)
  expect(certificate).toMatchObject({ valid_from: 0, valid_until: timeMsMax })
  expect(certificate?.subject).toMatch(/^ x{199}$/)
  expect(readCertificate({ ...peer, valid_to: 'never' }, undefined)).toBeUndefined()
  expect(readCertificate({}, undefined)).toBeUndefined()
})
