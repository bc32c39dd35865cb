/** Ed25519 keys in files of mode 0600, generated at the first start. */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
} from 'node:crypto'
import {
  chmodSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { MailscoutError } from '../errors.ts'
import { thumbprint } from '../mail/jws.ts'

export type KeyPair = {
  privateKey: KeyObject
  publicKey: KeyObject
  /** The raw public key, base64url. */
  x: string
  /** The key's id: its RFC 7638 thumbprint. */
  kid: string
}

export function keyPairFrom(privateKey: KeyObject): KeyPair {
  const publicKey = createPublicKey(privateKey)
  const { x } = publicKey.export({ format: 'jwk' })
  if (privateKey.asymmetricKeyType !== 'ed25519' || x === undefined)
    throw new MailscoutError('KEY_UNREADABLE', 'The key is not an Ed25519 key')
  return { privateKey, publicKey, x, kid: thumbprint(x) }
}

export const createKeyPair = (): KeyPair => keyPairFrom(generateKeyPairSync('ed25519').privateKey)

/** Reads the key at `path`, or generates it. A key file that other users can read is rejected. */
export function loadOrCreateKeyPair(path: string): KeyPair {
  if (!existsSync(path)) {
    const pair = createKeyPair()
    writePrivateFile(path, pair.privateKey.export({ format: 'pem', type: 'pkcs8' }).toString())
    return pair
  }
  refuseOpenFile(path)
  try {
    return keyPairFrom(createPrivateKey(readFileSync(path, 'utf8')))
  } catch (cause) {
    throw new MailscoutError(
      'KEY_UNREADABLE',
      `${path} is not an Ed25519 private key in PEM format; restore it from your backup`,
      {
        cause,
      },
    )
  }
}

/** Throws KEY_UNREADABLE if other users can read the file. */
export function refuseOpenFile(path: string): void {
  if (process.platform === 'win32' || (statSync(path).mode & 0o077) === 0) return
  throw new MailscoutError(
    'KEY_UNREADABLE',
    `${path} is readable by other users: run chmod 600 ${path}, and replace the key if it may have leaked`,
  )
}

/** Writes a secret atomically. The file is never readable by other users. */
export function writePrivateFile(path: string, content: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  const draft = `${path}.new`
  const file = openSync(draft, 'w', 0o600)
  try {
    writeSync(file, content)
    fsyncSync(file)
  } finally {
    closeSync(file)
  }
  chmodSync(draft, 0o600)
  renameSync(draft, path)
}

/** Identifies a signed document in a manifest, and a secret in the database. */
export const sha256 = (text: string): string => createHash('sha256').update(text).digest('base64url')

/** The installation's name, derived from the root key. Used as issuer and as the coordinator's audience. */
export const installationName = (rootKid: string): string => `mailscout:${rootKid}`
