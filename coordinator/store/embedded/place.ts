/**
 * Where the embedded database is stored, and as which user it runs.
 *
 * PostgreSQL refuses to run as root, so root starts it as the owner of DATA_DIR, or else as `postgres` or
 * `nobody`. That user must be able to enter every folder above the data. If it cannot, as under /root with
 * mode 0700, the data are stored under /var/lib/mailscout instead, and a file in DATA_DIR says where.
 */
import { execFile } from 'node:child_process'
import { constants, existsSync, readdirSync } from 'node:fs'
import { chown, mkdir, mkdtemp, readFile, realpath, stat } from 'node:fs/promises'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { requireAccess, writeDurably } from '../../../common/data-files.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { isSystemError } from '../../../common/host/failure.ts'
import { shellWord } from '../../../common/host/shell.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'

const run = promisify(execFile)

/** The user that runs the server; undefined: the same as this process. Fits the options of `spawn`. */
export type RunAs = { readonly uid: number; readonly gid: number } | undefined

export type Place = {
  /** DATA_DIR/postgres. */
  readonly home: string
  /** The root folder of this database, mode 0700. It is `home`, unless a file there points elsewhere. */
  readonly folder: string
  readonly data: string
  readonly sockets: string
  /** True if the socket folder is outside `folder`, whose path is too long. It is removed on shutdown. */
  readonly socketsAreTemporary: boolean
  readonly runAs: RunAs
}

/** For files that root creates and another user must read. */
export const sharedFolder = '/var/lib/mailscout'

/** sockaddr_un holds 108 bytes including the terminating NUL; on macOS 104. */
const socketPathBytesMax = 103
const pointerName = 'LOCATION'
export const socketName = '.s.PGSQL.5432'

/** Throws CONFIG_INVALID if there is no usable folder. The message says what to set. */
export async function choosePlace(options: {
  dataDir: string
  logger: Logger
  runtime: Runtime
}): Promise<Place> {
  await mkdir(options.dataDir, { recursive: true })
  const home = join(await realpath(resolve(options.dataDir)), 'postgres')
  const access = constants.R_OK | constants.W_OK
  requireAccess(dirname(home), existsSync(home) ? ['postgres', `postgres/${pointerName}`] : ['.'], access)
  await mkdir(home, { recursive: true, mode: 0o700 })
  const folder = (await followPointer(home)) ?? (isRoot() ? await folderForRoot(home, options) : home)
  if (folder !== home) requireAccess(folder, ['.'], access)
  requireAccess(dirname(home), ['postgres/lock', 'postgres/sockets', 'postgres/data'], access)
  const data = join(folder, 'data')
  const runAs = await userFor(data)
  return { home, folder, data, runAs, ...(await socketFolder(folder, runAs)) }
}

/** The folder that `choosePlace` has chosen, without changing anything. */
export async function chosenFolder(dataDir: string): Promise<string> {
  const home = join(resolve(dataDir), 'postgres')
  return (await readFile(join(home, pointerName), 'utf8').catch(() => home)).trim()
}

/** As when its disk is not mounted. A folder that may not be read is neither. */
export function isMissingOrEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).length === 0
  } catch (error) {
    return isSystemError(error, 'ENOENT')
  }
}

/** False if a start would make a new database. It changes nothing, and leaves a pointer to `choosePlace`. */
export function mayHaveData(dataDir: string): boolean {
  const home = join(dataDir, 'postgres')
  return (
    existsSync(join(home, pointerName)) ||
    ['data', 'data.next'].some((name) => !isMissingOrEmpty(join(home, name)))
  )
}

const isRoot = () => process.getuid?.() === 0

/** The server must run as the owner of an existing data directory. */
async function userFor(data: string): Promise<RunAs> {
  if (!isRoot()) return undefined
  const existing = await stat(data).catch(() => undefined)
  if (existing !== undefined && existing.uid !== 0) return { uid: existing.uid, gid: existing.gid }
  return await newOwner(await stat(dirname(dirname(data))))
}

/** Prefers the owner of DATA_DIR, for whom root may be restoring a backup. PostgreSQL needs a user's name. */
async function newOwner(dataDir: { uid: number }): Promise<RunAs> {
  const entries = (await readFile('/etc/passwd', 'utf8')).split('\n').map((line) => line.split(':'))
  const entry =
    entries.find(([, , uid]) => dataDir.uid !== 0 && uid === String(dataDir.uid)) ??
    entries.find(([name]) => name === 'postgres') ??
    entries.find(([name]) => name === 'nobody')
  if (entry === undefined) {
    throw new MailscoutError(
      'CONFIG_INVALID',
      'PostgreSQL refuses to run as root, and there is no user `postgres` or `nobody`: ' +
        'run Mailscout as an ordinary user.',
    )
  }
  return { uid: Number(entry[2]), gid: Number(entry[3]) }
}

async function folderForRoot(
  home: string,
  { logger, runtime }: { logger: Logger; runtime: Runtime },
): Promise<string> {
  const user = await userFor(join(home, 'data'))
  if (user !== undefined) await chown(home, user.uid, user.gid)
  if (await canEnter(home, user)) return home

  const reason = `the user with id ${user?.uid} cannot access ${home} (no permission on a parent directory)`
  if (await stat(join(home, 'data')).catch(() => undefined)) {
    throw new MailscoutError(
      'CONFIG_INVALID',
      `There is a database in ${home}, but ${reason}. Move DATA_DIR, or run: ` +
        `chmod o+x ${(await closedAbove(home, user)).map(shellWord).join(' ')}`,
    )
  }
  const folder = join(sharedFolder, `postgres-${Buffer.from(runtime.randomBytes(6)).toString('hex')}`)
  await mkdir(sharedFolder, { recursive: true })
  await mkdir(folder, { mode: 0o700 })
  if (user !== undefined) await chown(folder, user.uid, user.gid)
  if (!(await canEnter(folder, user))) {
    throw new MailscoutError(
      'CONFIG_INVALID',
      `Neither ${home} nor ${folder} can be used: ${reason}. Set DATA_DIR to a directory it can access.`,
    )
  }
  const pointer = join(home, pointerName)
  writeDurably(pointer, `${folder}\n`, user)
  logger.warn(
    { folder, pointer },
    `the embedded database is in ${folder}, because ${reason}; the path is recorded in ${pointer}`,
  )
  return folder
}

/** Undefined if there is no pointer. Starting with an empty database would be worse than not starting. */
async function followPointer(home: string): Promise<string | undefined> {
  const pointer = join(home, pointerName)
  if (!existsSync(pointer)) return undefined
  const folder = (await readFile(pointer, 'utf8')).trim()
  // A truncated path may name a folder above the right one.
  const isOurs = /\/postgres-[0-9a-f]{12}$/.test(folder) || existsSync(join(folder, 'data/global'))
  if (!isAbsolute(folder) || !isOurs)
    throw new MailscoutError(
      'CONFIG_INVALID',
      `${pointer} is damaged. It must name the database's folder, which is one of ` +
        `${sharedFolder}/postgres-*. Run: echo FOLDER > ${shellWord(pointer)}`,
    )
  if (existsSync(folder)) return folder
  throw new MailscoutError(
    'CONFIG_INVALID',
    `${pointer} points to a database in ${folder}, which no longer exists. After a move, copy that folder ` +
      `too. To start empty or to restore a backup, first run: rm ${shellWord(pointer)}`,
  )
}

/** The folders above `path` that other users may not enter. */
async function closedAbove(path: string, runAs: RunAs): Promise<string[]> {
  const parent = dirname(path)
  if (parent === path || (await canEnter(parent, runAs))) return []
  const isClosed = ((await stat(parent)).mode & 0o001) === 0
  return [...(await closedAbove(parent, runAs)), ...(isClosed ? [parent] : [])]
}

/** Tests by trying, because the mode alone is not enough (ACLs, mounts). */
export async function canEnter(folder: string, runAs: RunAs): Promise<boolean> {
  return run('/bin/sh', ['-c', 'cd -- "$1"', 'sh', folder], { cwd: '/', env: {}, ...runAs }).then(
    () => true,
    () => false,
  )
}

async function socketFolder(
  folder: string,
  runAs: RunAs,
): Promise<Pick<Place, 'sockets' | 'socketsAreTemporary'>> {
  const inside = join(folder, 'sockets')
  const socketsAreTemporary = Buffer.byteLength(join(inside, socketName)) > socketPathBytesMax
  // mkdtemp uses mode 0700. With `trust` authentication, only the folder's mode keeps other users out.
  const sockets = socketsAreTemporary ? await mkdtemp('/tmp/mailscout-') : inside
  await mkdir(sockets, { recursive: true, mode: 0o700 })
  if (runAs !== undefined) await chown(sockets, runAs.uid, runAs.gid)
  return { sockets, socketsAreTemporary }
}
