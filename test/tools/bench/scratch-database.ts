/** A database without a coordinator, for one measurement. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { connect, type Sql } from '../../../coordinator/store/db/connection.ts'
import { type Database, openDatabase } from '../../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'

/** Uses an embedded database unless `url` is given. `admin` has the privileges of the tables' owner. */
export async function withScratchDatabase<T>(
  url: string | undefined,
  work: (database: Database, admin: Sql) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  // Otherwise, when run as root, the database would be created elsewhere and left behind.
  chmodSync(folder, 0o755)
  const embedded =
    url === undefined
      ? await startEmbeddedPostgres({ dataDir: withPreparedDatabase(folder), logger, runtime })
      : null
  const address = url ?? embedded?.connection ?? ''
  const database = await openDatabase({ address, logger, runtime })
  const admin = connect(address, { name: 'bench', connectionsMax: 1, statementMsMax: 0, lockMsMax: 0 })
  try {
    return await work(database, admin)
  } finally {
    await admin.end()
    await database.close()
    await embedded?.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}
