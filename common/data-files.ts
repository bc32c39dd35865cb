/** The files in a data folder must survive a power cut, and a damaged one is never thrown away. */
import {
  accessSync,
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { MailscoutError } from './errors.ts'
import { isSystemError } from './host/failure.ts'
import { shellWord } from './host/shell.ts'
import { userName } from './host/user.ts'

export type Owner = { readonly uid: number; readonly gid: number }

/** After a power cut or with a full disk, the file has its old content or the new. Its mode is 0600. */
export function writeDurably(path: string, content: string, owner?: Owner): void {
  const draft = `${path}.new`
  rmSync(draft, { force: true })
  // Exclusive, so that root does not follow a link in a folder that belongs to another user.
  const file = openSync(draft, 'wx', 0o600)
  try {
    fchmodSync(file, 0o600)
    if (owner !== undefined) fchownSync(file, owner.uid, owner.gid)
    writeFileSync(file, content)
    fsyncSync(file)
  } finally {
    closeSync(file)
  }
  renameSync(draft, path)
  syncFolder(dirname(path))
}

/** A new or renamed file is durable only once its folder is. */
export function syncFolder(folder: string): void {
  const handle = openSync(folder, 'r')
  try {
    fsyncSync(handle)
  } catch (error) {
    // Some network and container file systems cannot sync a folder.
    if (!['EINVAL', 'ENOTSUP', 'EPERM'].some((code) => isSystemError(error, code))) throw error
  } finally {
    closeSync(handle)
  }
}

/** Renames a file to `NAME.damaged`, or `NAME.damaged-2` and so on. Returns the new path. */
export function setAside(path: string): string {
  let kept = `${path}.damaged`
  for (let copy = 2; existsSync(kept); copy++) kept = `${path}.damaged-${copy}`
  renameSync(path, kept)
  return kept
}

/** Throws unless this process has the access `mode` to those of the named files that exist. */
export function requireAccess(folder: string, names: readonly string[], mode: number): void {
  for (const name of names) {
    try {
      accessSync(join(folder, name), mode)
    } catch (error) {
      if (isSystemError(error, 'EACCES')) throw foreignFile(join(folder, name), folder)
    }
  }
}

/** For a file in `folder` that another user owns, as after root has copied the folder. */
export function foreignFile(path: string, folder: string): MailscoutError {
  const user = userName()
  return new MailscoutError(
    'CONFIG_INVALID',
    `${resolve(path)} is not accessible to the user ${user}. Run Mailscout as its owner or, if the folder ` +
      `was copied, run: sudo chown -R ${user} ${shellWord(resolve(folder))}`,
  )
}
