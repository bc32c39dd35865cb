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

/** SQL that every release accepts. All rows get the same id. */
export const customerWithMonitor = (id: string) => `
  insert into service_levels (id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day)
  values ('${id}', 'old', 3, 2, 60, 'seed', '{sms}', 100);
  insert into customers (id, name, service_level_id) values ('${id}', 'Acme', '${id}');
  insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
    hard_confirm_s, open_period_s, accept_echo, vantages, quorum, mode, epoch_at)
  values ('${id}', '${id}', 'Mail', 'roundtrip', '{"address":"scout@acme.example"}', 300, 600, 120, 30, 180,
    300, false, 3, 2, 'seed', now());`
