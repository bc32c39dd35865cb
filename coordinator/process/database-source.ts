/** Where a coordinator's database comes from: DATABASE_URL, or the embedded server, which is started here. */
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CoordinatorConfig } from '../config.ts'
import { type Database, openDatabase } from '../store/db/database.ts'
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../store/embedded/embedded.ts'
import { isDelay } from '../store/embedded/failures.ts'

export type DatabaseSource = Pick<EmbeddedPostgres, 'isNew' | 'fatalErrorOf' | 'stop'> & {
  open(timeouts?: { waitMs: number }): Promise<Database>
}

type Options = {
  config: Pick<CoordinatorConfig, 'databaseUrl' | 'dataDir' | 'programPath' | 'poolSizes'>
  runtime: Runtime
  logger: Logger
  onFatal: (error: Error) => void
  oneHost?: object
}

export async function startDatabaseSource(options: Options): Promise<DatabaseSource> {
  const { config, runtime, logger } = options
  const { databaseUrl: address, poolSizes } = config
  if (address === null) return await startEmbedded(options)
  return {
    isNew: false,
    open: (timeouts) => openDatabase({ address, logger, runtime, poolSizes, ...timeouts }),
    fatalErrorOf: (error) => (isDelay(error) ? undefined : error),
    stop: async () => {},
  }
}

async function startEmbedded({
  config,
  runtime,
  logger,
  onFatal,
  oneHost,
}: Options): Promise<DatabaseSource> {
  const { connection, isNew, fatalErrorOf, stop } = await startEmbeddedPostgres({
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
    isNew,
    open: (timeouts) => openDatabase({ address: connection, logger, runtime, poolSizes, ...timeouts }),
    fatalErrorOf,
    stop,
  }
}
