/** The database checks of `mailscout doctor`. They run no migrations. */
import type { Sql } from './connection.ts'
import { only } from './listing.ts'
import { hasSchema, migrationsFolder, readMigrations, readRecorded, refuseForeignHistory } from './migrate.ts'
import { ownerRole } from './roles.ts'

type Facts = { version: string; size: string; now_ms: number; knows_unicode: boolean }

/** `sql` must be a transaction. Throws if this version would reject the database. */
export async function examineDatabase(sql: Sql): Promise<Facts & { migrationsDue: number }> {
  const known = await readMigrations(migrationsFolder)
  const isMade = await hasSchema(sql)
  if (isMade) await sql`set local role ${sql(ownerRole)}`
  const recorded = isMade ? await readRecorded(sql) : []
  refuseForeignHistory(recorded, known)
  await sql`reset role`
  const facts = await sql<Facts[]>`
    select current_setting('server_version') as version,
      pg_size_pretty(pg_database_size(current_database())) as size, clock_timestamp() as now_ms,
      current_setting('server_encoding') = 'UTF8' and lower(chr(220)) = chr(252) as knows_unicode`
  return { ...only(facts), migrationsDue: known.length - recorded.length }
}

/** For the rest of the transaction, so that an administrator's connection may write our tables. */
export async function actAsOwner(sql: Sql): Promise<void> {
  await sql`set local role ${sql(ownerRole)}`
}
