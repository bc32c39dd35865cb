/**
 * Encrypts passwords into boxes with AES-256-GCM. The names of the content are the associated data, so that
 * no box can be substituted for another. A box that is sent to a probe has its own key: X25519 with an
 * ephemeral key, then HKDF.
 */
import {
  createCipheriv,
  createDecipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from 'node:crypto'
import { MailscoutError } from '../errors.ts'
import type { Runtime } from '../runtime.ts'

const cipher = 'aes-256-gcm'
const nonceBytes = 12
const tagBytes = 16

/** Returns nonce, tag and ciphertext, concatenated. */
export function encrypt(
  key: Uint8Array,
  text: string,
  names: readonly string[],
  runtime: Pick<Runtime, 'randomBytes'>,
): Buffer {
  const nonce = runtime.randomBytes(nonceBytes)
  const sealing = createCipheriv(cipher, key, nonce, { authTagLength: tagBytes }).setAAD(additional(names))
  const sealed = Buffer.concat([sealing.update(text, 'utf8'), sealing.final()])
  return Buffer.concat([nonce, sealing.getAuthTag(), sealed])
}

/** @throws MailscoutError SECRET_UNREADABLE for a wrong key, wrong names or corrupt data. */
export function decrypt(key: Uint8Array, box: Uint8Array, names: readonly string[]): string {
  try {
    const nonce = box.subarray(0, nonceBytes)
    const tag = box.subarray(nonceBytes, nonceBytes + tagBytes)
    const opening = createDecipheriv(cipher, key, nonce, { authTagLength: tagBytes })
      .setAAD(additional(names))
      .setAuthTag(tag)
    const sealed = box.subarray(nonceBytes + tagBytes)
    return Buffer.concat([opening.update(sealed), opening.final()]).toString('utf8')
  } catch (cause) {
    throw new MailscoutError('SECRET_UNREADABLE', 'An encrypted password cannot be decrypted with this key', {
      cause,
    })
  }
}

const additional = (names: readonly string[]): Buffer => Buffer.from(JSON.stringify(names))

/** A key pair for boxes that are sent to probes. `x` is the raw public key, base64url. */
export type BoxKeyPair = { privateKey: KeyObject; x: string }

export function createBoxKeyPair(): BoxKeyPair {
  const { privateKey, publicKey } = generateKeyPairSync('x25519')
  return { privateKey, x: publicKey.export({ format: 'jwk' }).x ?? '' }
}

/**
 * The shared key that each end derives from its own pair and the other's public key.
 *
 * @throws MailscoutError DOCUMENT_MALFORMED if `theirX` is not an X25519 public key.
 */
export function agreedKey(ours: BoxKeyPair, theirX: string): Uint8Array {
  try {
    const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x: theirX } })
    const shared = diffieHellman({ privateKey: ours.privateKey, publicKey })
    const both = Buffer.from([ours.x, theirX].sort().join(' '))
    return new Uint8Array(hkdfSync('sha256', shared, both, 'mailscout secrets to a probe', 32))
  } catch (cause) {
    throw new MailscoutError('DOCUMENT_MALFORMED', 'x is not an X25519 public key', { cause })
  }
}
