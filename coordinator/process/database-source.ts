/** Where a coordinator's database comes from: DATABASE_URL, or the embedded server, which is started here. */
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CoordinatorConfig } from '../config.ts'
import { type Database, type DatabaseOptions, openDatabase } from '../store/db/database.ts'
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../store/embedded/embedded.ts'
import { isDelay } from '../store/embedded/failures.ts'
import { backUpBeforeUpgrade } from './backup/before-upgrade.ts'
import {
  explainDropped,
  noteDatabaseInUse,
  refuseEmptyDatabase,
  refuseMissingEmbedded,
} from './database-in-use.ts'

export type DatabaseSource = Pick<EmbeddedPostgres, 'fatalErrorOf' | 'stop'> & {
  open(timeouts?: { waitMs: number }): Promise<Database>
}

type Options = {
  config: Pick<
    CoordinatorConfig,
    'databaseUrl' | 'dataDir' | 'programPath' | 'poolSizes' | 'backups' | 'workers'
  >
  runtime: Runtime
  logger: Logger
  onFatal: (error: Error) => void
  oneHost?: object
}

export async function startDatabaseSource(options: Options): Promise<DatabaseSource> {
  const { databaseUrl: address, poolSizes } = options.config
  if (address === null) return await startEmbedded(options)
  return {
    open: (timeouts) => openInstalled(options, { address, poolSizes, ...timeouts }),
    fatalErrorOf: (error) => (isDelay(error) ? undefined : error),
    stop: async () => {},
  }
}

/** Opens and migrates the installation's database. Throws DATABASE_MISSING, and as `openDatabase` does. */
export async function openInstalled(
  options: Options,
  how: Pick<DatabaseOptions, 'address' | 'poolSizes' | 'waitMs' | 'migrations'>,
): Promise<Database> {
  const { logger, runtime } = options
  const database = await openDatabase({
    ...how,
    logger,
    runtime,
    inspect: (pool) => refuseEmptyDatabase(options, pool),
    beforeMigrations: (pool, known) => backUpBeforeUpgrade(options, pool, known),
  }).catch((error: unknown) => {
    throw explainDropped(options, error)
  })
  noteDatabaseInUse(options)
  return database
}

async function startEmbedded(options: Options): Promise<DatabaseSource> {
  const { config, runtime, logger, onFatal, oneHost } = options
  refuseMissingEmbedded(options)
  const { connection, fatalErrorOf, stop } = await startEmbeddedPostgres({
    dataDir: config.dataDir,
    programPath: config.programPath,
    logger,
    runtime,
    // The default of 128 MB fills up with time, and is too much for a host with 1 GB.
    ...(oneHost && { settings: { shared_buffers: '32MB' } }),
    onUnexpectedExit: () =>
      onFatal(new Error('The embedded PostgreSQL has stopped. Its data is safe: restart the coordinator.')),
  })
  // Each connection is a process with about 13 MB of its own caches.
  const poolSizes = oneHost ? { ...config.poolSizes, system: 3 } : config.poolSizes
  return {
    open: (timeouts) => openInstalled(options, { address: connection, poolSizes, ...timeouts }),
    fatalErrorOf,
    stop,
  }
}
