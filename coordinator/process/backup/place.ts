/**
 * Opens the folder of backups. One that has been in use is never made anew: its disk is probably not mounted,
 * and backups would go unnoticed to the disk below it.
 */
import { appendFile, readdir, readFile, rename, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { MailscoutError } from '../../../common/errors.ts'
import { isSystemError } from '../../../common/host/failure.ts'
import { requireWritable } from '../../../common/host/folders.ts'
import { shellWord } from '../../../common/host/shell.ts'
import type { Owners } from '../../core/operations/backup-owners.ts'
import { isBackupName } from '../../core/operations/daily-backups.ts'

/** In the folder. It also tells a folder whose backups were moved elsewhere from an empty mount point. */
const ownersName = '.mailscout-backups'
/** In the data directory, which a restore or a move begins anew: the folders in use, one on each line. */
const inUseName = 'backup-folders'

const orIfMissing =
  <T>(fallback: T) =>
  (error: unknown): T => {
    if (isSystemError(error, 'ENOENT')) return fallback
    throw error
  }

/**
 * Creates the folder at its first use. Throws NOT_FOUND if it has vanished since, and a FolderError if it
 * cannot be written to. A dead network share makes it hang, so run it with `fileCalls`.
 */
export async function openBackupFolder(config: {
  dataDir: string
  backups: { folder: string }
}): Promise<{ is_on_data_disk: boolean }> {
  const { dataDir } = config
  const { folder } = config.backups
  const record = join(dataDir, inUseName)
  const wasInUse = (await readFile(record, 'utf8').catch(orIfMissing(''))).split('\n').includes(folder)
  if (wasInUse) await refuseVanished(folder, record)
  await requireWritable(folder, 'backups')
  await writeFile(join(folder, ownersName), '', { flag: 'wx', flush: true }).catch((error: unknown) => {
    if (!isSystemError(error, 'EEXIST')) throw error
  })
  if (!wasInUse) await appendFile(record, `${folder}\n`, { flush: true })
  return { is_on_data_disk: (await stat(folder)).dev === (await stat(dataDir)).dev }
}

async function refuseVanished(folder: string, record: string): Promise<void> {
  const names = await readdir(folder).catch((error: unknown) =>
    // `requireWritable` explains the other errors.
    isSystemError(error, 'ENOENT') ? null : [ownersName],
  )
  if (names?.some((name) => name === ownersName || isBackupName(name))) return
  throw new MailscoutError(
    'NOT_FOUND',
    `${folder} ${names === null ? 'is missing' : 'has lost its backups'}, although it has been in use. ` +
      `Mount its disk, or copy the folder back. To start afresh, delete the file ${shellWord(record)}`,
  )
}

/** A list that is new, damaged or closed to this user names nothing, so no backup is deleted by it. */
export async function readOwners(folder: string): Promise<Owners> {
  const text = await readFile(join(folder, ownersName), 'utf8').catch((error: unknown) =>
    isSystemError(error, 'EACCES') ? '' : orIfMissing('')(error),
  )
  try {
    const entries = Object.entries(JSON.parse(text) as Owners)
    return Object.fromEntries(entries.filter(([, names]) => Array.isArray(names)))
  } catch {
    return {}
  }
}

/** Replaced, not changed, so that it may belong to root, who ran Mailscout before the service did. */
export async function saveOwners(folder: string, owners: Owners): Promise<void> {
  const path = join(folder, ownersName)
  await writeFile(`${path}.new`, `${JSON.stringify(owners)}\n`, { flush: true })
  await rename(`${path}.new`, path)
}
