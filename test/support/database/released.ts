import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { emptyDatabase } from './database.ts'

/** An empty database with the schema of an earlier version. */
export async function databaseOfRelease(lastMigration: number) {
  const migrations = mkdtempSync(join(tmpdir(), 'mailscout-released-'))
  onTestFinished(() => rmSync(migrations, { recursive: true }))
  for (const name of readdirSync(migrationsFolder).sort().slice(0, lastMigration))
    cpSync(join(migrationsFolder, name), join(migrations, name))
  const empty = await emptyDatabase()
  await (await openDatabase({ address: empty.address, logger, runtime, migrations })).close()
  return empty
}
