/** A readable description of the negotiated TLS parameters and the server's certificate. */
import type { PeerCertificate, TLSSocket } from 'node:tls'
import { calendarDay } from '../durations.ts'
import { timeMsMax } from '../limits.ts'
import { printable } from '../printable.ts'

/** Times are in milliseconds, because results include this type unchanged. */
export type Certificate = {
  /** The name that it was issued for; the first, if there are several. */
  subject: string
  issuer: string
  valid_from: number
  valid_until: number
  /** Why clients reject it, as the end of a sentence: `expired on 3 Mar 2026`. Absent if they accept it. */
  problem?: string
}

export type TlsDetails = {
  /** For example `TLSv1.3`. */
  protocol: string
  cipher: string
  /** Whether the chain and name are valid, even if verification was not required. */
  authorized: boolean
  /** Absent for the few servers that present none. */
  certificate?: Certificate
  /** Whether its key is an RSA key. */
  isRsa?: boolean
  /** The certificate in DER, if it has ended the session. */
  rejected?: Buffer
}

/** A failed verification. `code` is Node's error code for it. */
export type Refused = { code: string; host: string; nowMs: number }

const nameMax = 200

/** `host` is the name that we connected to. */
export function describeTls(socket: TLSSocket, host: string, nowMs: number): TlsDetails {
  const { authorized } = socket
  const peer: Partial<PeerCertificate> = socket.getPeerCertificate(false)
  // This is an error code, although Node's types say otherwise.
  const code = String(socket.authorizationError ?? '')
  const certificate = readCertificate(peer, authorized ? undefined : { code, host, nowMs })
  return {
    protocol: socket.getProtocol() ?? 'unknown',
    cipher: socket.getCipher()?.name ?? 'unknown',
    authorized,
    ...(certificate && { certificate, isRsa: peer.modulus !== undefined }),
  }
}

/** Undefined if there is no certificate, or its validity dates cannot be parsed. */
export function readCertificate(
  peer: Partial<PeerCertificate>,
  refused: Refused | undefined,
): Certificate | undefined {
  const valid_from = timeOf(peer.valid_from)
  const valid_until = timeOf(peer.valid_to)
  if (valid_from === undefined || valid_until === undefined) return undefined
  const certificate = {
    // Many certificates have no common name.
    subject: nameOf(peer.subject?.CN ?? hostNames(peer)[0] ?? peer.subject?.O),
    issuer: nameOf(peer.issuer?.CN ?? peer.issuer?.O),
    valid_from,
    valid_until,
  }
  return refused === undefined
    ? certificate
    : { ...certificate, problem: problemOf(certificate, hostNames(peer), refused) }
}

const unknownAuthorityCodes = [
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]

/** Whether trusting a private CA could make the certificate valid, by the code of Node's error. */
export const isUnknownAuthority = (code: unknown): boolean => unknownAuthorityCodes.includes(String(code))

function problemOf(
  { subject, issuer, valid_from, valid_until }: Certificate,
  names: readonly string[],
  { code, host, nowMs }: Refused,
): string {
  const authority = `was issued by an unknown authority${issuer === '' ? '' : `, ${issuer}`}`
  switch (code) {
    case 'CERT_HAS_EXPIRED':
      return valid_until <= nowMs
        ? `expired on ${calendarDay(valid_until)}`
        : 'has an expired CA certificate in its chain'
    case 'CERT_NOT_YET_VALID':
      return valid_from > nowMs
        ? `is not valid before ${calendarDay(valid_from)}`
        : 'has a CA certificate in its chain that is not valid yet'
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `is for ${nameOf(names.slice(0, 3).join(', ') || subject)}, not for ${host}`
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
      return 'is self-signed'
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_GET_ISSUER_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
      return authority
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return `${authority}, or the server does not send its intermediate certificates`
    // Node has no codes for keys and signatures that are too weak.
    case 'UNSPECIFIED':
      return 'cannot be verified, probably because of a short key or SHA-1, which only legacy_tls accepts'
    default:
      return `cannot be verified (${printable(code)})`
  }
}

/** Parses a list such as `DNS:mx.example, DNS:"a b", IP Address:192.0.2.1`. */
const hostNames = ({ subjectaltname = '' }: Partial<PeerCertificate>): string[] =>
  [...subjectaltname.matchAll(/\bDNS:([^\s,"]+)/g)].map(([, name = '']) => name)

/** Truncated, because a server may put anything there. */
const nameOf = (name: string | string[] | undefined): string =>
  printable([name ?? ''].flat().join(', ')).slice(0, nameMax)

/** Clamped to the range of a result, because some certificates start before 1970 or never expire. */
function timeOf(text: string | undefined): number | undefined {
  const timeMs = Date.parse(text ?? '')
  return Number.isNaN(timeMs) ? undefined : Math.min(timeMsMax, Math.max(0, timeMs))
}
