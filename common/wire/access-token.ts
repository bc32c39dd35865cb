/** A probe's request for an OAuth login's access token, and the response. */
import { type Static, Type } from 'typebox'
import { accessTokenCharsMax } from '../limits.ts'
import { Base64Url, DurationMs, PublicKeyX, strict, Uuid } from './schema.ts'

/** `x` is the public key to encrypt the token to, as for passwords. */
export const TokenRequest = strict({ x: PublicKeyX, secret: Uuid })

export const TokenAnswer = Type.Union([
  strict({
    secret: Uuid,
    x: PublicKeyX,
    box: Type.String({ ...Base64Url, maxLength: 2 * accessTokenCharsMax }),
    /** Durations, because the two clocks may differ. */
    renew_in_ms: DurationMs,
    ends_in_ms: DurationMs,
  }),
  strict({
    secret: Uuid,
    /** Human-readable. */
    reason: Type.String({ maxLength: 500 }),
    /** The monitor's OAuth settings are wrong, so retrying will not help. */
    rejected: Type.Boolean(),
    renew_in_ms: DurationMs,
  }),
])
export type TokenAnswer = Static<typeof TokenAnswer>
