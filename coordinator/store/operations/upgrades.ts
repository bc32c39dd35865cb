/**
 * The record of the latest upgrade. It is written before the migrations, into the schema of any release, so
 * it is the comment on `schema_migrations` and not a row. No backup has it, so a restore begins without.
 */
import type { Upgrade, UpgradeFacts } from '../../core/operations/upgrade-backups.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import {
  hasSchema,
  lockMigrations,
  type Migration,
  readRecorded,
  refuseForeignHistory,
} from '../db/migrate.ts'
import { ownerRole } from '../db/roles.ts'

export async function readUpgrade(sql: Sql): Promise<Upgrade | null> {
  const { text } = only(
    await sql<{ text: string | null }[]>`
      select obj_description(to_regclass('schema_migrations'), 'pg_class') as text`,
  )
  return text?.startsWith('{"') ? (JSON.parse(text) as Upgrade) : null
}

/** Nobody migrates until the transaction ends. Null without a schema. Throws as `refuseForeignHistory`. */
export async function lockUpgrade(sql: Sql, known: Migration[]): Promise<UpgradeFacts | null> {
  await lockMigrations(sql)
  if (!(await hasSchema(sql))) return null
  await sql`set local role ${sql(ownerRole)}`
  // It waits for the backup.
  await sql`set local idle_in_transaction_session_timeout = '10min'`
  const recorded = await readRecorded(sql)
  refuseForeignHistory(recorded, known)
  const facts = { applied: recorded.length, known: known.length, latest: await readUpgrade(sql) }
  return { ...facts, used_ms: facts.applied < facts.known ? await readUsedMs(sql) : null }
}

/** Uses only what the first migration has. Every first start makes a key. */
async function readUsedMs(sql: Sql): Promise<number | null> {
  const rows = await sql<{ used_ms: number | null }[]>`
    select greatest((select max(at) from audit_log), (select max(last_seen_at) from probes)) as used_ms
    where exists (select from api_keys) or exists (select from customers) or exists (select from probes)`
  return rows.length === 0 ? null : (only(rows).used_ms ?? 0)
}

/** In the transaction of `lockUpgrade`. */
export async function saveUpgrade(sql: Sql, upgrade: Upgrade): Promise<void> {
  const { statement } = only(
    await sql<{ statement: string }[]>`
      select format('comment on table schema_migrations is %L', ${JSON.stringify(upgrade)}::text)
        as statement`,
  )
  await sql.unsafe(statement)
}
