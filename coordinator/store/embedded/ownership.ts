/** One process at a time runs the embedded database. */
import { chown, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { MailscoutError } from '../../../common/errors.ts'
import { tryLock } from '../../../common/folder-lock.ts'
import type { Place } from './place.ts'
import { isAlive, processStartTime } from './processes.ts'

const ownerPathIn = (folder: string): string => join(folder, 'supervisor')

/** Returns a function that releases the database. Throws CONFLICT if it is in use. */
export async function takeOwnership(place: Place): Promise<() => Promise<void>> {
  const lockPath = join(place.folder, 'lock')
  const ownerPath = ownerPathIn(place.folder)
  const unlock = tryLock(lockPath)
  if (unlock === null) {
    const pid = await runningOwner(place.folder)
    const who = pid === null ? 'Another coordinator' : `Another coordinator (process ${pid})`
    throw new MailscoutError(
      'CONFLICT',
      `${who} uses the database in ${place.folder}: stop it, or set another DATA_DIR.`,
    )
  }
  if (place.runAs !== undefined) await chown(lockPath, place.runAs.uid, place.runAs.gid)
  await rm(ownerPath, { force: true })
  await writeFile(ownerPath, `${process.pid} ${await processStartTime(process.pid)}\n`, { mode: 0o600 })
  return () => rm(ownerPath, { force: true }).finally(unlock)
}

/** Null if its process cannot be seen from here, as in another container. */
export async function runningOwner(folder: string): Promise<number | null> {
  const text = await readFile(ownerPathIn(folder), 'utf8').catch(() => '')
  const [pidText, startTime = ''] = text.trim().split(' ')
  const pid = Number(pidText)
  const isRunning = pid > 0 && (await isAlive(pid)) && startTime === (await processStartTime(pid))
  return isRunning ? pid : null
}
