/**
 * The embedded database: a real PostgreSQL in DATA_DIR/postgres, started and stopped by the coordinator.
 *
 * Startup: choose a folder → lock → stop an orphaned server → repair → find binaries → initdb (first start)
 * → start.
 *
 * For the alternatives, see docs/decisions/0002-embedded-postgresql.md.
 */

import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { missingVersionAdvice } from './advice.ts'
import { type Available, type Binaries, chooseBinaries, findBinaries } from './binaries.ts'
import { createCluster, majorOfData, switchToNext, unfinishedIn } from './cluster.ts'
import { fatalErrorOf } from './failures.ts'
import { refuseUnseenServer, releaseLockFiles, stopOrphan } from './leftovers.ts'
import { refuseIfMoved } from './moved.ts'
import { restoreOwners } from './owners.ts'
import { takeOwnership } from './ownership.ts'
import { choosePlace, type Place } from './place.ts'
import { rebuildFiles } from './rebuild.ts'
import { type ServerExit, type ServerSettings, startServer } from './server.ts'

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
  /** Returns the error with which a start should end after `error`, or undefined if it is worth repeating. */
  fatalErrorOf(error: unknown): unknown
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

/**
 * Throws CONFIG_INVALID if this machine or DATA_DIR is not suitable, CONFLICT if another coordinator uses
 * the folder, and DATABASE_UNAVAILABLE if the server does not start. Each message says what to do.
 */
export async function startEmbeddedPostgres(options: EmbeddedOptions): Promise<EmbeddedPostgres> {
  const { logger, runtime, settings = {} } = options
  const { place, available, major, release } = await lockPlace(options)
  try {
    const binaries = await binariesForData(place, available, major)
    const [newest = 0] = available.keys()
    if (newest > binaries.major)
      logger.warn(`the database uses PostgreSQL ${major}: "mailscout upgrade-database" moves it to ${newest}`)
    if (major === undefined) {
      logger.info({ folder: place.data }, 'creating the embedded database')
      await createCluster(place, binaries)
    }
    const server = await startServer({ binaries, place, settings, logger, runtime })
    logger.info({ folder: place.folder, pid: server.pid }, 'the embedded PostgreSQL is ready')

    let stopping: Promise<void> | undefined
    void server.exited.then((exit) => {
      if (stopping === undefined) options.onUnexpectedExit?.(exit)
    })
    const stop = async () => {
      await server.stop()
      await release()
    }
    return {
      connection: connectionAt(place.sockets),
      folder: place.folder,
      pid: server.pid,
      fatalErrorOf: (error) => fatalErrorOf(error, server.crashLoop(), place),
      stop: () => {
        stopping ??= stop()
        return stopping
      },
    }
  } catch (error) {
    await release()
    throw error
  }
}

/** The connection details of the server that a running coordinator has started. */
export async function runningConnection(options: EmbeddedOptions): Promise<EmbeddedPostgres['connection']> {
  refuseIfMoved(options.dataDir)
  const place = await choosePlace(options)
  if (!place.socketsAreTemporary) return connectionAt(place.sockets)
  await removeSockets(place)
  // The fifth line names the folder of the socket.
  const lines = (await readFile(join(place.data, 'postmaster.pid'), 'utf8').catch(() => '')).split('\n')
  return connectionAt(lines[4] || place.sockets)
}

export const connectionAt = (host: string) => ({ host, port: 5432, user: 'postgres', database: 'postgres' })

async function removeSockets(place: Place): Promise<void> {
  if (place.socketsAreTemporary) await rm(place.sockets, { recursive: true, force: true })
}

/** Takes the folder, and clears up after a kill, a power cut or a copy. `major` is that of any data. */
export async function lockPlace(options: EmbeddedOptions) {
  refuseIfMoved(options.dataDir)
  const place = await choosePlace(options)
  const releaseOwnership = await takeOwnership(place)
  const release = () => removeSockets(place).then(releaseOwnership)
  try {
    for (const one of [place, unfinishedIn(place)]) await stopOrphan(one, options.runtime, options.logger)
    await refuseUnseenServer(place)
    await restoreOwners(place, options.logger)
    await releaseLockFiles(place, options.logger)
    rebuildFiles(place, options.logger)
    await switchToNext(place)
    return { place, release, available: await findBinaries(place, options), major: await majorOfData(place) }
  } catch (error) {
    await release()
    throw error
  }
}

export async function binariesForData(
  place: Place,
  available: Available,
  major: number | undefined,
): Promise<Binaries> {
  if (major === undefined || available.has(major)) return await chooseBinaries(available, major)
  throw new MailscoutError(
    'CONFIG_INVALID',
    `${place.data} was created by PostgreSQL ${major}, which is not installed. The data is untouched. ` +
      missingVersionAdvice(major),
  )
}
