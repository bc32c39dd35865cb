/**
 * The embedded database: a real PostgreSQL in DATA_DIR/postgres, started and stopped by the coordinator.
 *
 * Startup: choose a folder → find binaries → lock → initdb (first start) → stop an orphaned server → start.
 *
 * For the alternatives, see docs/decisions/0002-embedded-postgresql.md.
 */
import { execFile } from 'node:child_process'
import { chown, mkdir, readFile, rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type Binaries, findBinaries, toolEnvironment } from './binaries.ts'
import { stopOrphan } from './leftovers.ts'
import { takeOwnership } from './ownership.ts'
import { choosePlace, type Place } from './place.ts'
import { type ServerExit, type ServerSettings, startServer } from './server.ts'

const run = promisify(execFile)

export type EmbeddedPostgres = {
  /** For `openDatabase`: the host is the folder of the socket. */
  readonly connection: {
    readonly host: string
    readonly port: number
    readonly user: string
    readonly database: string
  }
  /** The data folder, which is not always under DATA_DIR (see place.ts). */
  readonly folder: string
  readonly pid: number
  /** Shuts the server down, within 15 s. Safe to call twice. */
  stop(): Promise<void>
}

export type EmbeddedOptions = {
  dataDir: string
  /** Folders to search for an installed PostgreSQL, in the format of PATH. */
  programPath?: string | undefined
  logger: Logger
  runtime: Runtime
  /** Settings of postgresql.conf, e.g. `{ fsync: 'off' }` for a test. */
  settings?: ServerSettings
  /** Called once if the server exits without being asked to. */
  onUnexpectedExit?: (exit: ServerExit) => void
}

const initdbMsMax = 120_000

/**
 * Throws CONFIG_INVALID if this machine or DATA_DIR is not suitable, CONFLICT if another coordinator uses
 * the folder, and DATABASE_UNAVAILABLE if the server does not start. Each message says what to do.
 */
export async function startEmbeddedPostgres(options: EmbeddedOptions): Promise<EmbeddedPostgres> {
  const { logger, runtime, settings = {} } = options
  const place = await choosePlace(options)
  const binaries = await findBinaries(place, options)
  const releaseOwnership = await takeOwnership(place)
  try {
    await ensureCluster(place, binaries, logger)
    await stopOrphan(place, runtime, logger)
    const server = await startServer({ binaries, place, settings, logger, runtime })
    logger.info({ folder: place.folder, pid: server.pid }, 'the embedded PostgreSQL is ready')

    let stopping: Promise<void> | undefined
    void server.exited.then((exit) => {
      if (stopping === undefined) options.onUnexpectedExit?.(exit)
    })
    const stop = async () => {
      await server.stop()
      await cleanUp(place, releaseOwnership)
    }
    return {
      connection: connectionAt(place.sockets),
      folder: place.folder,
      pid: server.pid,
      stop: () => {
        stopping ??= stop()
        return stopping
      },
    }
  } catch (error) {
    await cleanUp(place, releaseOwnership)
    throw error
  }
}

/** The connection details of the server that a running coordinator has started. */
export async function runningConnection(options: EmbeddedOptions): Promise<EmbeddedPostgres['connection']> {
  const place = await choosePlace(options)
  await cleanUp(place, async () => {})
  // The fifth line names the folder of the socket.
  const lines = (await readFile(join(place.data, 'postmaster.pid'), 'utf8').catch(() => '')).split('\n')
  return connectionAt(lines[4] || place.sockets)
}

const connectionAt = (host: string) => ({ host, port: 5432, user: 'postgres', database: 'postgres' })

async function cleanUp(place: Place, releaseOwnership: () => Promise<void>): Promise<void> {
  if (place.socketsAreTemporary) await rm(place.sockets, { recursive: true, force: true })
  await releaseOwnership()
}

/** The first start creates the data folder under another name, so an interrupted initdb is never used. */
async function ensureCluster(place: Place, binaries: Binaries, logger: Logger): Promise<void> {
  if (await stat(place.data).catch(() => undefined)) return refuseOtherMajor(place, binaries)

  const unfinished = join(place.folder, 'data.unfinished')
  await rm(unfinished, { recursive: true, force: true })
  await mkdir(unfinished, { mode: 0o700 })
  if (place.runAs !== undefined) await chown(unfinished, place.runAs.uid, place.runAs.gid)
  logger.info({ folder: place.data }, 'creating the embedded database')
  // The built-in locale sorts the same on every machine. That of the C library changes with its version,
  // which breaks indexes.
  const locale = ['--locale-provider=builtin', '--builtin-locale=C.UTF-8', '--locale=C', '-E', 'UTF8']
  try {
    await run(
      binaries.initdb,
      ['-D', unfinished, '-U', 'postgres', '-A', 'trust', ...locale, '--no-instructions'],
      {
        cwd: '/',
        env: toolEnvironment,
        timeout: initdbMsMax,
        ...place.runAs,
      },
    )
  } catch (error) {
    await rm(unfinished, { recursive: true, force: true })
    throw new MailscoutError(
      'DATABASE_UNAVAILABLE',
      `The embedded database could not be created in ${place.folder}: ${errorMessage(error)}`,
      { cause: error },
    )
  }
  await rename(unfinished, place.data)
}

async function refuseOtherMajor(place: Place, binaries: Binaries): Promise<void> {
  const major = (await readFile(join(place.data, 'PG_VERSION'), 'utf8').catch(() => '')).trim()
  if (major === binaries.major) return
  throw new MailscoutError(
    'CONFIG_INVALID',
    `${place.data} was created by PostgreSQL ${major === '' ? '(unknown)' : major}, but this version ` +
      `includes ${binaries.major}: upgrade the data with pg_upgrade, or set another DATA_DIR.`,
  )
}
