/**
 * The chain of trust in a test message: root key → probe certificate → token, written as `certificate~token`.
 * Verification proves who created it and for whom. Its times are checked separately, because the reader's
 * clock is one of the things we measure.
 */
import { createHash, type KeyObject } from 'node:crypto'
import { isWithin } from '../domains.ts'
import { MailscoutError } from '../errors.ts'
import { clockToleranceMs } from '../limits.ts'
import { domainOf, isMailAddress } from './headers.ts'
import { isPublicKeyX, publicKeyFromX, publicXOf, sign, thumbprint, verify } from './jws.ts'
import { tokenCharsMax } from './message.ts'

const certificateType = 'mailscout-probe-cert+jws'
const tokenType = 'rtmail+jws'

/** The root certifies that this key may request replies to this one address. Times in seconds since 1970. */
export type CertificateClaims = { v: 1; sub: string; x: string; ret: string; nbf: number; exp: number }

/**
 * `tid` test id (UUID), `mon` monitor, `prb` probe (UUID), `rcpt` recipientHash of the target address, `ret`
 * return address, `mid` Message-ID of the test message, `att` attempt from 1. Times in seconds since 1970.
 */
export type TokenClaims = {
  v: 1
  tid: string
  mon: string
  prb: string
  rcpt: string
  ret: string
  mid: string
  att: number
  iat: number
  exp: number
}

export type VerifiedToken = { certificate: CertificateClaims; token: TokenClaims; text: string }

export function mintCertificate(claims: Omit<CertificateClaims, 'v'>, rootKey: KeyObject): string {
  const checked = readCertificateClaims({ v: 1, ...claims })
  return sign({ typ: certificateType, kid: thumbprint(publicXOf(rootKey)) }, checked, rootKey)
}

/** Returns `certificate~token`. The claims are validated as they would be on receipt. */
export function mintToken(options: {
  certificate: string
  claims: Omit<TokenClaims, 'v'>
  probeKey: KeyObject
}): string {
  const checked = readTokenClaims({ v: 1, ...options.claims })
  const kid = thumbprint(publicXOf(options.probeKey))
  return `${options.certificate}~${sign({ typ: tokenType, kid }, checked, options.probeKey)}`
}

/** A cache of verified certificates. All messages from a probe carry the same one for a week. */
const genuine = new Map<string, { claims: CertificateClaims; rootX: string }>()
const genuineKeptMax = 100

/** `rootKeysX`: base64url of each trusted root key. Throws a coded error; checks no times. */
export function verifyCertificate(text: string, rootKeysX: readonly string[]): CertificateClaims {
  const known = genuine.get(text)
  if (known !== undefined && rootKeysX.includes(known.rootX)) return known.claims
  const rootOf = (kid: string) => rootKeysX.find((x) => thumbprint(x) === kid)
  const { kid, payload } = verify(text, {
    typ: certificateType,
    publicKeyOf: (asked) => keyOf(rootOf(asked)),
  })
  const claims = readCertificateClaims(payload)
  if (genuine.size >= genuineKeptMax) genuine.clear()
  genuine.set(text, { claims, rootX: rootOf(kid) ?? '' })
  return claims
}

/** Checks both signatures and formats, and that the certificate covers the token's claims. Ignores times. */
export function verifyToken(text: string, rootKeysX: readonly string[]): VerifiedToken {
  const parts = text.split('~')
  const [certificateText, tokenText] = parts
  if (
    text.length > tokenCharsMax ||
    parts.length !== 2 ||
    certificateText === undefined ||
    tokenText === undefined
  ) {
    throw new MailscoutError('DOCUMENT_MALFORMED', 'A token must be certificate~token.')
  }
  const certificate = verifyCertificate(certificateText, rootKeysX)
  const probeKid = thumbprint(certificate.x)
  const { payload } = verify(tokenText, {
    typ: tokenType,
    publicKeyOf: (kid) => (kid === probeKid ? publicKeyFromX(certificate.x) : undefined),
  })
  const token = readTokenClaims(payload)
  if (token.prb !== certificate.sub || token.ret !== certificate.ret) {
    throw new MailscoutError(
      'CERTIFICATE_INVALID',
      "The token claims more than its probe's certificate allows.",
    )
  }
  return { certificate, token, text }
}

export type TimedToken = {
  certificate: Pick<CertificateClaims, 'nbf' | 'exp'>
  token: Pick<TokenClaims, 'iat' | 'exp'>
}
export type Timeliness = 'timely' | 'not_yet_valid' | 'expired'

/** Checks the validity periods against the reader's clock. A genuine message gets a reply regardless. */
export function timeliness({ certificate, token }: TimedToken, nowMs: number): Timeliness {
  if (nowMs < Math.max(certificate.nbf, token.iat) * 1000 - clockToleranceMs) return 'not_yet_valid'
  if (nowMs > Math.min(certificate.exp, token.exp) * 1000 + clockToleranceMs) return 'expired'
  return 'timely'
}

/** Identifies the recipient without naming it: base64url SHA-256 of the address in lower case. */
export const recipientHash = (address: string): string =>
  createHash('sha256').update(address.toLowerCase()).digest('base64url')

export const returnDomainPinned = (ret: string, domains: readonly string[]): boolean =>
  isMailAddress(ret) && isWithin(domainOf(ret), domains)

export const testMessageId = (tid: string, returnAddress: string): string =>
  `<${tid}@${domainOf(returnAddress)}>`

/** The id shown in the Subject. Uses the end, because a UUIDv7 begins with the time. */
export const shortTestId = (tid: string): string => tid.slice(-12)

/** The ENVID of a test message (RFC 3461 §4.4), which a delivery status notification echoes. */
export const envelopeId = (tid: string): string => `mailscout-${tid}`

/** The test that an `Original-Envelope-Id` names, if it is one of ours. */
export function testOfEnvelopeId(value: string): string | undefined {
  const tid = /^mailscout-(.{36})$/.exec(value)?.[1]
  return isUuid(tid) ? tid : undefined
}

function readCertificateClaims(payload: unknown): CertificateClaims {
  const { v, sub, x, ret, nbf, exp } = versioned(payload)
  if (v === 1 && isUuid(sub) && isPublicKeyX(x) && isMailAddress(ret) && isWindow(nbf, exp))
    return { v, sub, x, ret, nbf, exp: Number(exp) }
  throw new MailscoutError('CERTIFICATE_INVALID', 'The claims of the probe certificate are malformed.')
}

function readTokenClaims(payload: unknown): TokenClaims {
  const { v, tid, mon, prb, rcpt, ret, mid, att, iat, exp } = versioned(payload)
  const named =
    isUuid(tid) && isOpaqueId(mon) && isUuid(prb) && isHash(rcpt) && isMailAddress(ret) && isMessageId(mid)
  if (v === 1 && named && isAttempt(att) && isWindow(iat, exp)) {
    return { v, tid, mon, prb, rcpt, ret, mid, att, iat, exp: Number(exp) }
  }
  throw new MailscoutError('DOCUMENT_MALFORMED', 'The claims of the token are malformed.')
}

function versioned(payload: unknown): Record<string, unknown> {
  const claims = (payload ?? {}) as Record<string, unknown>
  if (claims.v !== 1)
    throw new MailscoutError(
      'VERSION_UNSUPPORTED',
      'Only version 1 certificates and tokens are supported: upgrade this component.',
    )
  return claims
}

const keyOf = (x: string | undefined): KeyObject | undefined =>
  x === undefined ? undefined : publicKeyFromX(x)

export const isUuid = (value: unknown): value is string =>
  typeof value === 'string' && /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/.test(value)

/** A Message-ID with its angle brackets, in the plain form that we write. */
export const isMessageId = (value: unknown): value is string =>
  typeof value === 'string' &&
  value.length <= 250 &&
  /^<[A-Za-z0-9._+=-]{1,128}@[A-Za-z0-9.-]{1,253}>$/.test(value)

const isOpaqueId = (value: unknown): value is string =>
  typeof value === 'string' && /^[A-Za-z0-9._:-]{1,64}$/.test(value)
const isHash = (value: unknown): value is string =>
  typeof value === 'string' && /^[A-Za-z0-9_-]{43}$/.test(value)
const isAttempt = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) >= 1 && Number(value) <= 99
/** Up to the year 9999, the last that ISO 8601 writes with four digits. */
const isSeconds = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) >= 0 && Number(value) <= 253_402_300_799
const isWindow = (from: unknown, to: unknown): from is number => isSeconds(from) && isSeconds(to) && from < to
