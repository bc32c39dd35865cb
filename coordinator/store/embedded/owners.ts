/** A copy of the database's folder has often lost the owners and modes on which PostgreSQL insists. */
import { execFile } from 'node:child_process'
import { type Dirent, existsSync, lstatSync, readdirSync } from 'node:fs'
import { chmod, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { foreignFile } from '../../../common/data-files.ts'
import type { Logger } from '../../../common/log.ts'
import { toolEnvironment } from './binaries.ts'
import type { Place } from './place.ts'

/** Root gives the files back to the server's user. Any other user is told the command. */
export async function restoreOwners(place: Place, logger: Logger): Promise<void> {
  const { folder, data, sockets, runAs } = place
  const uid = runAs?.uid ?? process.getuid?.()
  const foreign = existsSync(data) ? findForeign(data, uid) : undefined
  if (foreign !== undefined) {
    if (runAs === undefined) throw foreignFile(foreign, folder === place.home ? dirname(folder) : folder)
    // The program follows no links, even if the folder's owner swaps them in meanwhile.
    await promisify(execFile)('chown', ['-RhP', `${runAs.uid}:${runAs.gid}`, folder], {
      env: { ...toolEnvironment, PATH: `${toolEnvironment.PATH}:/usr/sbin` },
    })
    logger.warn(`${foreign} had another owner, so ${folder} was given to the user with id ${uid}`)
  }
  for (const path of [folder, data, sockets]) {
    const found = await stat(path).catch(() => undefined)
    // PostgreSQL allows the group to read.
    if (found !== undefined && found.uid === uid && (found.mode & 0o027) !== 0) await chmod(path, 0o700)
  }
}

function findForeign(folder: string, uid: number | undefined): string | undefined {
  // The slash follows a link to another disk.
  if (lstatSync(`${folder}/`).uid !== uid) return folder
  for (const entry of readdirSync(folder, { withFileTypes: true }).filter(isUsedByServer)) {
    const path = join(folder, entry.name)
    if (lstatSync(path).uid !== uid) return path
    const below = entry.isDirectory() ? findForeign(path, uid) : undefined
    if (below !== undefined) return below
  }
  return undefined
}

const isUsedByServer = (entry: Dirent): boolean => !entry.isSymbolicLink() && entry.name !== 'lost+found'
