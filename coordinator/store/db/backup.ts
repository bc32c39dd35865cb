/**
 * Dumps all tables from one snapshot and loads them in one transaction. Rows use PostgreSQL's text form,
 * which every version reads back exactly. COPY is not used, because it cannot write under row-level security.
 */
import { MailscoutError } from '../../../common/errors.ts'
import type { Sql } from './connection.ts'
import {
  applyNext,
  lockMigrations,
  migrationsFolder,
  type Recorded,
  readMigrations,
  readRecorded,
  refuseForeignHistory,
} from './migrate.ts'
import { ownerRole } from './roles.ts'

export type Rows = { table: string; rows: string[] }
/** `rows_estimate` comes from the database's statistics. Backups from version 0.2 lack it. */
export type Snapshot = { migrations: Recorded[]; rows_estimate?: number; rows: AsyncIterable<Rows> }

const rowsPerBatch = 2000

/** `sql` must be a fresh transaction that stays open until all rows are read. */
export async function openSnapshot(sql: Sql): Promise<Snapshot> {
  await sql`set transaction isolation level repeatable read, read only`
  const names = [...(await listTables(sql)).keys()]
  if (names.length === 0) throw new MailscoutError('NOT_FOUND', 'This database has no installation.')
  // A dropped partition vanishes from older snapshots too, so the snapshot must be taken after the locks.
  await sql`commit and chain`
  await becomeOwner(sql)
  // The results come first, in the order in which a week is dropped, so that the two cannot deadlock.
  const inOrder = new Set([...weekly.filter((name) => names.includes(name)), ...names])
  await sql`lock table ${sql([...inOrder])} in access share mode`
  const tables = await listTables(sql)
  async function* rows(): AsyncIterable<Rows> {
    for (const table of tables.keys()) {
      const all = sql<{ line: string }[]>`select (t.*)::text as line from ${sql(table)} t`
      for await (const batch of all.cursor(rowsPerBatch)) yield { table, rows: batch.map(({ line }) => line) }
    }
  }
  const [estimate] = await sql<{ rows: number }[]>`
    select sum(greatest(reltuples, 0))::int8 as rows from pg_class
    where pg_get_userbyid(relowner) = ${ownerRole} and relkind = 'r'`
  return { rows_estimate: estimate?.rows ?? 0, migrations: await readRecorded(sql), rows: rows() }
}

/**
 * Recreates the backup's schema and loads its rows. Later migrations run at the next start. Throws CONFLICT
 * if the database is in use, and DATABASE_TOO_NEW or MIGRATION_CHANGED if this version cannot create that
 * schema. `inspect` sees the rows exactly as they were saved.
 */
export async function loadSnapshot(
  sql: Sql,
  snapshot: Snapshot,
  inspect?: () => Promise<void>,
): Promise<void> {
  const known = await readMigrations(migrationsFolder)
  refuseForeignHistory(snapshot.migrations, known)
  await lockMigrations(sql)
  await becomeOwner(sql)
  await dropUnused(sql)
  while (await applyNext(sql, known.slice(0, snapshot.migrations.length))) {}

  // Dropped while loading, so that tables may come in any order and each key is checked in one pass.
  const foreignKeys = await sql<{ drop: string; add: string }[]>`
    select format('alter table %s drop constraint %I', conrelid::regclass, conname) as drop,
      format('alter table %s add constraint %I %s', conrelid::regclass, conname, pg_get_constraintdef(k.oid))
        as add
    from pg_constraint k join pg_class c on c.oid = conrelid
    where contype = 'f' and pg_get_userbyid(relowner) = ${ownerRole}`
  for (const { drop } of foreignKeys) await sql.unsafe(drop)
  const tables = await listTables(sql)
  // Some migrations insert an initial row.
  for (const table of tables.keys()) await sql`truncate ${sql(table)}`
  // The data that triggers maintain is in the snapshot too.
  for (const table of tables.keys()) await sql`alter table ${sql(table)} disable trigger user`
  for await (const { table, rows } of snapshot.rows) {
    if (weekly.includes(table) && tables.has('rollups')) await addWeeksOf(sql, table, rows)
    const columns = sql.unsafe(tables.get(table) ?? '')
    await sql`
      insert into ${sql(table)} (${columns})
      select ${columns} from unnest(${rows}::text[]::${sql(table)}[])`
  }
  for (const table of tables.keys()) await sql`alter table ${sql(table)} enable trigger user`
  for (const table of tables.keys()) await sql`analyze ${sql(table)}`
  for (const { add } of foreignKeys) await sql.unsafe(add)

  await inspect?.()
  await sql`delete from coordinators`
  // Probes reject assignments older than those they have. Versions grow more slowly than the clock.
  await sql`
    update probes set manifest_version = greatest(manifest_version, extract(epoch from now()) * 1000)`
}

/** `results` was a table until migration 0059. */
const weekly = ['results', 'full_results', 'compact_results']

async function addWeeksOf(sql: Sql, table: string, results: string[]): Promise<void> {
  // A compact result needs the partition for its id's time. A full result's id may be far off, so use its
  // start.
  const time = table === 'compact_results' ? sql`time_of_id(id)` : sql`started_at`
  await sql`
    select add_result_week(week)
    from (select distinct date_trunc('week', ${time}, 'UTC') as week
      from unnest(${results}::text[]::${sql(table)}[])) w`
}

async function becomeOwner(sql: Sql): Promise<void> {
  await sql`set local role ${sql(ownerRole)}`
  // The file may be on a slow disk.
  await sql`set local idle_in_transaction_session_timeout = '10min'`
  await sql`set local extra_float_digits = 3`
}

async function listTables(sql: Sql): Promise<Map<string, string>> {
  const tables = await sql<{ name: string; columns: string }[]>`
    select relname::text as name, string_agg(quote_ident(attname), ', ') as columns
    from pg_class c join pg_attribute a on a.attrelid = c.oid
    where pg_get_userbyid(relowner) = ${ownerRole} and relkind in ('r', 'p') and not relispartition
      and relname <> 'schema_migrations' and attnum > 0 and not attisdropped and attgenerated = ''
    group by relname order by relname`
  return new Map(tables.map(({ name, columns }) => [name, columns]))
}

/** Drops the tables of an installation that was started but never used. */
async function dropUnused(sql: Sql): Promise<void> {
  const tables = await listTables(sql)
  if (tables.size === 0) return
  const [found] = await sql<{ used: boolean; running: boolean }[]>`
    select exists (select from customers) or exists (select from probes) as used,
      exists (select from coordinators where seen_at > now() - interval '10 seconds') as running`
  if (found?.used)
    throw new MailscoutError(
      'CONFLICT',
      'This database has customers or probes and was not changed: use an empty DATA_DIR or DATABASE_URL.',
    )
  if (found?.running) throw new MailscoutError('CONFLICT', 'A coordinator uses this database: stop it first.')
  for (const table of [...tables.keys(), 'schema_migrations']) await sql`drop table ${sql(table)} cascade`
  const functions = await sql<{ drop: string }[]>`
    select format('drop function if exists %s cascade', oid::regprocedure) as drop
    from pg_proc where pg_get_userbyid(proowner) = ${ownerRole}`
  for (const { drop } of functions) await sql.unsafe(drop)
}
