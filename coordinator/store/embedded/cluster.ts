/**
 * The embedded database's data folder. A new one is made as `data.unfinished`, and renamed to `data.next`
 * once it is complete. So whenever the process is killed, either the old data or the new is used, whole.
 */
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { chown, mkdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { syncFolder } from '../../../common/data-files.ts'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import { restoreAdvice } from './advice.ts'
import { type Binaries, toolEnvironment } from './binaries.ts'
import { variablesForName } from './nameless-user.ts'
import { isMissingOrEmpty, type Place } from './place.ts'
import { isVersion } from './rebuild.ts'

export const unfinishedIn = (place: Place): Place => ({ ...place, data: `${place.data}.unfinished` })

/** The version that made the data, and alone can read it. Undefined if there is no data. */
export async function majorOfData(place: Place): Promise<number | undefined> {
  if (isMissingOrEmpty(place.data)) return undefined
  const text = await readFile(join(place.data, 'PG_VERSION'), 'utf8').catch(() => '')
  if (isVersion(text)) return Number(text)
  throw new MailscoutError('CONFIG_INVALID', `${place.data} has no valid PG_VERSION. ${restoreAdvice(place)}`)
}

/** Both sort by bytes. The order of other locales changes with the C library, which breaks indexes. */
const localeOf = ({ major }: Binaries): string[] =>
  major >= 17
    ? ['--locale=C', '--locale-provider=builtin', '--builtin-locale=C.UTF-8']
    : ['--locale=C', `--lc-ctype=${process.platform === 'darwin' ? 'UTF-8' : 'C.UTF-8'}`]

/** Makes an empty database, lets `fill` work on it, and puts it in place. Returns the old one's folder. */
export async function createCluster(
  place: Place,
  binaries: Binaries,
  fill?: (unfinished: Place) => Promise<void>,
): Promise<string | undefined> {
  const unfinished = unfinishedIn(place)
  const remove = () => rm(unfinished.data, { recursive: true, force: true })
  await remove()
  try {
    await initdb(unfinished, binaries)
    await fill?.(unfinished)
    await rename(unfinished.data, `${place.data}.next`)
  } finally {
    await remove()
  }
  return await switchToNext(place)
}

/** Does nothing unless a complete new database waits. Returns where the old one is kept. */
export async function switchToNext(place: Place): Promise<string | undefined> {
  const { data } = place
  if (!existsSync(`${data}.next`)) return undefined
  const major = await majorOfData(place)
  let kept = `${data}.${major}`
  for (let copy = 2; existsSync(kept); copy++) kept = `${data}.${major}-${copy}`
  if (major !== undefined) await rename(data, kept)
  await rename(`${data}.next`, data)
  syncFolder(place.folder)
  return major === undefined ? undefined : kept
}

async function initdb(place: Place, binaries: Binaries): Promise<void> {
  const { data, folder, runAs } = place
  await mkdir(data, { mode: 0o700 })
  if (runAs !== undefined) await chown(data, runAs.uid, runAs.gid)
  const args = ['-D', data, '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--no-instructions']
  const how = { cwd: '/', env: { ...toolEnvironment, ...variablesForName(place) }, ...runAs }
  await promisify(execFile)(binaries.initdb, [...args, ...localeOf(binaries)], how).catch(
    (cause: unknown) => {
      const text = `The embedded database could not be created in ${folder}: ${errorMessage(cause)}`
      throw new MailscoutError('DATABASE_UNAVAILABLE', text, { cause })
    },
  )
}
