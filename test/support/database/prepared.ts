/** A migrated embedded database. Copying it takes a tenth of the time that a first start needs to make one. */
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { runFolder } from '../once-per-run.ts'

/** For all processes that start from now on. It is made for each run, because migrations store the time. */
export async function prepareDatabase(): Promise<void> {
  const dataDir = join(runFolder(), 'data')
  const programPath = process.env.PATH
  const embedded = await startEmbeddedPostgres({ dataDir, programPath, logger, runtime })
  try {
    await (await openDatabase({ address: embedded.connection, logger, runtime })).close()
  } finally {
    await embedded.stop()
  }
  process.env.TEST_PREPARED_DATA = dataDir
}

/** Returns `dataDir`. Outside the gate it stays empty, and the first start makes the database. */
export function withPreparedDatabase(dataDir: string): string {
  const prepared = process.env.TEST_PREPARED_DATA
  if (prepared === undefined) return dataDir
  mkdirSync(dataDir, { recursive: true })
  // Keeps the owner, which Node's own copying does not.
  execFileSync('cp', ['-a', join(prepared, 'postgres'), dataDir])
  return dataDir
}
