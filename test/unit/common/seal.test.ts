/**
 * Sealed documents are read by other versions, and assignment chunks are named by the hash of their bytes.
 */
import { type JWTPayload, SignJWT } from 'jose'
import { expect, test } from 'vitest'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { seal } from '../../../common/wire/seal.ts'

const key = createKeyPair()
const body = { nonce: 'Grüße, "nonce" 1234567890' }
const signed = () =>
  new SignJWT({ body } as JWTPayload)
    .setProtectedHeader({ alg: 'Ed25519', typ: 'mailscout-probe-proof+jwt', kid: key.kid })
    .setIssuer('probe')
    .setAudience('coordinator')

test('a document is byte-identical to the one that jose produces', async () => {
  const parties = { key, issuer: 'probe', audience: 'coordinator' }
  expect(await seal('probe_proof', body, parties)).toBe(await signed().sign(key.privateKey))
  const whole = { ...parties, issuedAtMs: 1_795_000_000_999, expiresAtMs: 1_795_000_060_000, id: 'one' }
  expect(await seal('probe_proof', body, whole)).toBe(
    await signed()
      .setIssuedAt(1_795_000_000)
      .setExpirationTime(1_795_000_060)
      .setJti('one')
      .sign(key.privateKey),
  )
})
