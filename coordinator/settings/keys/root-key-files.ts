/** Finds and replaces the files of the root key and the signing key, whichever of them exist. */
import { existsSync, lchownSync, mkdirSync, readFileSync, renameSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { syncFolder, writeDurably } from '../../../common/data-files.ts'
import { isPublicKeyX, thumbprint } from '../../../common/mail/jws.ts'
import { createKeyPair, type KeyPair, parseKeyPair, pemOf } from '../../../common/wire/keys.ts'

export const signingKeyFiles = ['root.pub', 'root.pem', 'coordinator.crt', 'coordinator.pem']

const textOf = (path: string): string | null => (existsSync(path) ? readFileSync(path, 'utf8') : null)

export const isRootKeyOffline = (dataDir: string): boolean => existsSync(join(dataDir, 'keys/root.pub'))

export const hasRootKey = (dataDir: string): boolean =>
  isRootKeyOffline(dataDir) || existsSync(join(dataDir, 'keys/root.pem'))

/** Null if the key is missing or damaged. The file may be readable by others, which is how keys leak. */
export function readRootKid(dataDir: string): string | null {
  const x = textOf(join(dataDir, 'keys/root.pub'))?.trim()
  if (x !== undefined) return isPublicKeyX(x) ? thumbprint(x) : null
  return parseKeyPair(textOf(join(dataDir, 'keys/root.pem')) ?? '')?.kid ?? null
}

/**
 * Also makes a new signing key, because it lies beside the root key and signs the callback URLs. Moves the
 * old files to the new folder `aside`. The encryption key stays, or the stored secrets would be lost.
 */
export function writeRootKey(dataDir: string, root: KeyPair, aside: string): void {
  const folder = join(dataDir, 'keys')
  // Root runs the command for the service's user, who must be able to read the keys.
  const owner = process.getuid?.() === 0 ? statSync(dataDir) : undefined
  for (const path of [folder, aside]) {
    const isNew = mkdirSync(path, { recursive: true, mode: 0o700 }) !== undefined
    if (isNew && owner !== undefined) lchownSync(path, owner.uid, owner.gid)
  }
  for (const name of signingKeyFiles)
    if (existsSync(join(folder, name))) renameSync(join(folder, name), join(aside, name))
  syncFolder(dataDir)
  // The root key comes last: if this is interrupted, its absence stops the next start.
  writeDurably(join(folder, 'coordinator.pem'), pemOf(createKeyPair()), owner)
  writeDurably(join(folder, 'root.pem'), pemOf(root), owner)
}
