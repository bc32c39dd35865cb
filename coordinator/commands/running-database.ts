/** A transaction in the running coordinator's database. It neither starts, waits for nor migrates it. */
import { silentLogger as logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CoordinatorConfig } from '../config.ts'
import type { Sql } from '../store/db/connection.ts'
import { asAdministrator } from '../store/db/database.ts'
import { runningConnection } from '../store/embedded/embedded.ts'

export async function inRunningDatabase<T>(
  { databaseUrl, dataDir }: CoordinatorConfig,
  runtime: Runtime,
  work: (sql: Sql) => Promise<T>,
): Promise<T> {
  const address = databaseUrl ?? (await runningConnection({ dataDir, logger, runtime }))
  return await asAdministrator({ address, logger, runtime, waitMs: 0 }, (pool) => pool.begin(work))
}
