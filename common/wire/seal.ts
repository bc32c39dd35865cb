/**
 * Signs and verifies documents: JWT claims in a compact JWS (RFC 7515, RFC 7519), signed with Ed25519 (RFC
 * 9864). The claims cover type, issuer, audience and age. `kid` selects among the keys that the caller
 * trusts; a document can choose neither its algorithm nor its key (RFC 8725).
 */
import type { KeyObject } from 'node:crypto'
import { type JWTPayload, errors as joseErrors, jwtVerify } from 'jose'
import type { Static, TSchema } from 'typebox'
import { type ErrorCode, errorMessage, MailscoutError } from '../errors.ts'
import { clockToleranceMs } from '../limits.ts'
import { sign } from '../mail/jws.ts'
import { storable } from '../storable.ts'
import { type DocumentBody, type DocumentKind, documents } from './documents.ts'
import { checker } from './schema.ts'

export type SigningKey = { privateKey: KeyObject; kid: string }

export type SealOptions = {
  key: SigningKey
  issuer: string
  audience: string
  /** Omitted if the same content must give the same bytes (chunks). */
  issuedAtMs?: number
  expiresAtMs?: number
  id?: string
}

export type OpenOptions = {
  /** The key that the caller trusts under this id, or undefined. */
  trustedKey: (kid: string) => KeyObject | undefined
  issuer: string
  audience: string
  nowMs: number
  /** Rejects documents that were issued longer ago. */
  maxAgeMs?: number
}

export type Opened<K extends DocumentKind> = {
  body: DocumentBody<K>
  id: string | undefined
  issuedAtMs: number | undefined
}

const checks = Object.fromEntries(
  Object.entries(documents).map(([kind, { schema }]) => [
    kind,
    checker(schema as TSchema, 'DOCUMENT_MALFORMED'),
  ]),
) as { [K in DocumentKind]: (value: unknown) => Static<(typeof documents)[K]['schema']> }

export async function seal<K extends DocumentKind>(
  kind: K,
  body: DocumentBody<K>,
  options: SealOptions,
): Promise<string> {
  const { key, issuer, audience, issuedAtMs, expiresAtMs, id } = options
  const claims = {
    body: storable(body),
    iss: issuer,
    aud: audience,
    ...(issuedAtMs !== undefined && { iat: Math.floor(issuedAtMs / 1000) }),
    ...(expiresAtMs !== undefined && { exp: Math.floor(expiresAtMs / 1000) }),
    ...(id !== undefined && { jti: id }),
  }
  return sign({ typ: documents[kind].typ, kid: key.kid }, claims, key.privateKey)
}

/** Verifies signature, type, issuer, audience and age, then the body's shape. Throws a coded error. */
export async function open<K extends DocumentKind>(
  kind: K,
  jws: string,
  options: OpenOptions,
): Promise<Opened<K>> {
  const payload = await verified(documents[kind].typ, jws, options)
  if (typeof payload.aud !== 'string')
    throw new MailscoutError('AUDIENCE_WRONG', 'The document must name exactly one audience')
  return {
    // PostgreSQL rejects some characters, whoever has signed them.
    body: storable(checks[kind](payload.body)) as DocumentBody<K>,
    id: payload.jti,
    issuedAtMs: payload.iat === undefined ? undefined : payload.iat * 1000,
  }
}

async function verified(typ: string, jws: string, options: OpenOptions): Promise<JWTPayload> {
  try {
    const { payload } = await jwtVerify(
      jws,
      (header) => {
        const key = options.trustedKey(header.kid ?? '')
        if (key === undefined)
          throw new MailscoutError(
            'ISSUER_UNKNOWN',
            `The document is signed by key ${header.kid}, which is not trusted here`,
          )
        return key
      },
      {
        algorithms: ['Ed25519'],
        typ,
        issuer: options.issuer,
        audience: options.audience,
        currentDate: new Date(options.nowMs),
        clockTolerance: clockToleranceMs / 1000,
        ...(options.maxAgeMs === undefined ? {} : { maxTokenAge: options.maxAgeMs / 1000 }),
      },
    )
    return payload
  } catch (error) {
    if (error instanceof MailscoutError) throw error
    const aheadMs = datedAheadMs(error, options.nowMs)
    if (aheadMs !== null) {
      const seconds = Math.round(aheadMs / 1000)
      throw new MailscoutError(
        'DOCUMENT_NOT_YET_VALID',
        `The document is dated ${seconds} s in the future: the sender's clock or ours is wrong`,
        { cause: error },
      )
    }
    throw new MailscoutError(codeOf(error), `The document was rejected: ${errorMessage(error)}`, {
      cause: error,
    })
  }
}

/** How far in the future a genuine document was dated, if it was rejected for that; otherwise null. */
export function datedAheadMs(error: unknown, nowMs: number): number | null {
  if (error instanceof MailscoutError) return datedAheadMs(error.cause, nowMs)
  if (!(error instanceof joseErrors.JWTClaimValidationFailed) || error.claim !== 'iat') return null
  const { iat } = error.payload
  return iat !== undefined && iat * 1000 > nowMs ? iat * 1000 - nowMs : null
}

function codeOf(error: unknown): ErrorCode {
  if (error instanceof joseErrors.JWTExpired) return 'DOCUMENT_EXPIRED'
  if (error instanceof joseErrors.JWTClaimValidationFailed) {
    if (error.claim === 'typ') return 'DOCUMENT_TYPE_WRONG'
    if (error.claim === 'aud') return 'AUDIENCE_WRONG'
    if (error.claim === 'iss') return 'ISSUER_UNKNOWN'
    return 'DOCUMENT_NOT_YET_VALID'
  }
  if (
    error instanceof joseErrors.JWSSignatureVerificationFailed ||
    error instanceof joseErrors.JOSEAlgNotAllowed
  )
    return 'SIGNATURE_INVALID'
  return 'DOCUMENT_MALFORMED'
}
