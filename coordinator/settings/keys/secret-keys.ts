/**
 * The keys that encrypt passwords, destinations and stored settings. The first one encrypts and all of them
 * decrypt, so a new key can be introduced while some secrets still use the old one.
 */
import { createHmac, hkdfSync } from 'node:crypto'
import { constants, existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { requireAccess } from '../../../common/data-files.ts'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { refuseOpenFile, writePrivateFile } from '../../../common/wire/keys.ts'
import { decrypt, encrypt } from '../../../common/wire/secret-box.ts'
import type { EncryptedSecret, SecretName } from '../../store/monitors/secrets.ts'
import { restoreKeyAdvice } from './advice.ts'

export type SecretKeySettings = {
  /** Null: the keys are read from a file. */
  secretKeys: [string, ...string[]] | null
  /** Null: the key file in the data folder. */
  secretKeyFile: string | null
}

export const secretKeyLengthMin = 32

/** One key, or several separated by commas or line breaks. */
export function parseSecretKeys(text: string): [string, ...string[]] {
  const [first = '', ...others] = text.split(/[\s,]+/).filter((key) => key !== '')
  if ([first, ...others].every((key) => key.length >= secretKeyLengthMin)) return [first, ...others]
  throw new Error(`must have keys of at least ${secretKeyLengthMin} characters; try openssl rand -base64 32`)
}

export type SecretKeys = {
  /** The id of the key that encrypts. */
  current: string
  ids: string[]
  /** A short identifier for a secret. It is stable as long as the current key does not change. */
  fingerprint(secret: string): string
  encrypt(secret: SecretName, password: string): EncryptedSecret
  /** @throws MailscoutError SECRET_UNREADABLE if its key is missing. */
  decrypt(secret: EncryptedSecret): string
}

/**
 * Reads the keys from the setting, the configured file, or a file in DATA_DIR that is created at the first
 * start. Call it for each use: the file is reread, so that changing keys needs no restart.
 *
 * @throws MailscoutError KEY_UNREADABLE
 */
export type ReadSecretKeys = () => SecretKeys

export type KeySource = SecretKeySettings & { dataDir: string }

export const secretKeysFrom =
  (config: KeySource, runtime: Pick<Runtime, 'randomBytes'>): ReadSecretKeys =>
  () =>
    secretKeysOf(config.secretKeys ?? keysInFile(config, runtime), runtime)

export function secretKeysOf(
  [first, ...others]: readonly [string, ...string[]],
  runtime: Pick<Runtime, 'randomBytes'>,
): SecretKeys {
  const current = keyOf(first)
  const all = [current, ...others.map(keyOf)]
  return {
    current: current.id,
    ids: all.map(({ id }) => id),
    fingerprint: (secret) =>
      createHmac('sha256', current.fingerprintKey).update(secret).digest('hex').slice(0, 12),
    encrypt: ({ customer_id, id }, password) => {
      const box = encrypt(current.key, password, [customer_id, id], runtime)
      return { customer_id, id, key_id: current.id, box }
    },
    decrypt: ({ customer_id, id, key_id, box }) => {
      const known = all.find((key) => key.id === key_id)
      if (known !== undefined) return decrypt(known.key, box, [customer_id, id])
      throw new MailscoutError('SECRET_UNREADABLE', `Its key, ${key_id}, is missing. ${whereKeysAre}`)
    },
  }
}

export const whereKeysAre =
  'Add the key from your backup or another host below the current key. If it is lost, enter the ' +
  'passwords, destinations and settings again'

/** The id is derived from the key and reveals nothing about it. */
function keyOf(text: string): { id: string; key: Uint8Array; fingerprintKey: Uint8Array } {
  const derive = (purpose: string, bytes: number) =>
    Buffer.from(hkdfSync('sha256', text, '', `mailscout secrets: ${purpose}`, bytes))
  return {
    id: derive('id', 9).toString('base64url'),
    key: derive('key', 32),
    fingerprintKey: derive('fingerprint', 32),
  }
}

export const keyFileOf = ({ dataDir, secretKeyFile }: KeySource): string =>
  secretKeyFile ?? join(dataDir, 'keys', 'secrets.key')

function keysInFile(config: KeySource, runtime: Pick<Runtime, 'randomBytes'>): [string, ...string[]] {
  const path = keyFileOf(config)
  try {
    if (config.secretKeyFile === null) {
      requireAccess(config.dataDir, ['keys/secrets.key'], constants.R_OK)
      if (!existsSync(path))
        writePrivateFile(path, `${Buffer.from(runtime.randomBytes(32)).toString('base64')}\n`)
    }
    return parseKeyFile(config, readFileSync(path, 'utf8'), statSync(path).mode)
  } catch (cause) {
    throw unreadableKeys(config, cause)
  }
}

export const unreadableKeys = (config: KeySource, cause: unknown): MailscoutError =>
  new MailscoutError(
    'KEY_UNREADABLE',
    `The password encryption key, ${keyFileOf(config)}: ${errorMessage(cause)}`,
    { cause },
  )

export function parseKeyFile(config: KeySource, text: string, mode: number): [string, ...string[]] {
  const path = keyFileOf(config)
  const isOwn = config.secretKeyFile === null
  // The permissions of a configured file are not checked, because Docker makes secrets readable by all users
  // of a container.
  if (isOwn) refuseOpenFile(path, mode)
  // Any long text is a key, so a file that a crash has filled with zeros would pass for a new one.
  const isZeroed = text.includes('\0'.repeat(8))
  try {
    return parseSecretKeys(isZeroed ? '' : text)
  } catch (cause) {
    const advice = isOwn ? restoreKeyAdvice(path) : 'Put your copy of the key there'
    throw new Error(`it is damaged, or has a key of fewer than 32 characters. ${advice}`, { cause })
  }
}
