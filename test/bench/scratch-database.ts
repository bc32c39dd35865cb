/** A database without a coordinator, for one measurement. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger as logger } from '../../common/log.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { connect, type Sql } from '../../coordinator/store/db/connection.ts'
import { type Database, openDatabase } from '../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../coordinator/store/embedded/embedded.ts'

/** An embedded one, unless `url` names another. `admin` may do what only the owner of the tables may. */
export async function withScratchDatabase<T>(
  url: string | undefined,
  work: (database: Database, admin: Sql) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  // Otherwise the database of root would go elsewhere, and be left there.
  chmodSync(folder, 0o755)
  const embedded =
    url === undefined ? await startEmbeddedPostgres({ dataDir: folder, logger, runtime }) : null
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
