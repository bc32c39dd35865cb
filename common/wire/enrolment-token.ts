/**
 * What an operator copies to a new probe, `mse1.<secret>.<thumbprint>`: a single-use secret, and the
 * thumbprint of the root key, by which the probe recognises its coordinator.
 */
import { MailscoutError } from '../errors.ts'

export const writeEnrolmentToken = (secret: Uint8Array, rootKid: string): string =>
  `mse1.${Buffer.from(secret).toString('base64url')}.${rootKid}`

export function readEnrolmentToken(token: string): { rootKid: string } {
  const match = /^mse1\.[A-Za-z0-9_-]{43}\.([A-Za-z0-9_-]{43})$/.exec(token)
  if (match?.[1] === undefined) {
    throw new MailscoutError(
      'ENROLMENT_REFUSED',
      'An enrollment token looks like mse1.….…; copy all of it from the response that created the probe',
    )
  }
  return { rootKid: match[1] }
}
