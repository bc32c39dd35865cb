/** Ed25519 keys in files of mode 0600, generated at the first start. */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
} from 'node:crypto'
import { chmodSync, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { syncFolder, writeDurably } from '../data-files.ts'
import { MailscoutError } from '../errors.ts'
import { shellWord } from '../host/shell.ts'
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

export const pemOf = ({ privateKey }: KeyPair): string =>
  privateKey.export({ format: 'pem', type: 'pkcs8' }).toString()

/**
 * Reads the key at `path`, or generates it. A file that other users can read is rejected. So is a damaged
 * one, with `advice`.
 */
export function loadOrCreateKeyPair(path: string, advice = 'Restore it from your backup'): KeyPair {
  if (!existsSync(path)) {
    const pair = createKeyPair()
    writePrivateFile(path, pemOf(pair))
    return pair
  }
  refuseOpenFile(path)
  const pair = parseKeyPair(readFileSync(path, 'utf8'))
  if (pair !== undefined) return pair
  throw new MailscoutError('KEY_UNREADABLE', `${path} is not an Ed25519 private key in PEM format. ${advice}`)
}

export const isDamagedKey = (path: string): boolean =>
  existsSync(path) && parseKeyPair(readFileSync(path, 'utf8')) === undefined

export function parseKeyPair(pem: string): KeyPair | undefined {
  try {
    return keyPairFrom(createPrivateKey(pem))
  } catch {
    return undefined
  }
}

const setGroupId = 0o2000

/** Throws KEY_UNREADABLE if other users can read the file. */
export function refuseOpenFile(path: string, mode = statSync(path).mode): void {
  if (process.platform === 'win32' || (mode & 0o077) === 0) return
  // Before every start, Kubernetes' fsGroup opens a volume to the pod's own group, and marks its folders so.
  if ((mode & 0o007) === 0 && (statSync(dirname(path)).mode & setGroupId) !== 0) {
    if (statSync(path).uid === process.getuid?.()) chmodSync(path, 0o600)
    return
  }
  throw new MailscoutError(
    'KEY_UNREADABLE',
    `${path} is readable by other users. Replace the key if it may have leaked, and run: ` +
      `chmod 600 ${shellWord(dirname(path))}/*`,
  )
}

/** Writes a secret atomically. The file is never readable by other users. */
export function writePrivateFile(path: string, content: string): void {
  const created = mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  writeDurably(path, content)
  if (created !== undefined) syncFolder(dirname(created))
}

/** Identifies a signed document in a manifest, and a secret in the database. */
export const sha256 = (text: string): string => createHash('sha256').update(text).digest('base64url')

/** The installation's name, derived from the root key. Used as issuer and as the coordinator's audience. */
export const installationName = (rootKid: string): string => `mailscout:${rootKid}`
