/** A database whose `now()` and `clock_timestamp()` stand still until a test moves them. */
import { inject } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { connect, type SqlPool } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { adminSession } from './address.ts'
import { emptyDatabase, openCopy, type TestDatabase } from './database.ts'

export type ClockedDatabase = TestDatabase & { setClock(ms: number): Promise<void> }

/**
 * `given` is a database that already has tables. `before` runs with the clock, but before further migrations.
 */
export async function clockedDatabase(
  given?: Omit<TestDatabase, 'database'>,
  before: (admin: SqlPool) => PromiseLike<unknown> = async () => {},
): Promise<ClockedDatabase> {
  const empty = given ?? (await emptyDatabase(inject('databaseTemplate')))
  // Functions of a schema that is searched before pg_catalog hide the built-in ones. Unlike SQL
  // functions, those in PL/pgSQL are not planned again for every statement.
  await empty.admin.unsafe(`
    create schema clock;
    create table clock.time as select pg_catalog.now() as at;
    create function clock.now() returns timestamptz language plpgsql stable
      as 'begin return (select at from clock.time); end';
    create function clock.clock_timestamp() returns timestamptz language plpgsql stable
      as 'begin return (select at from clock.time); end';
    grant usage on schema clock to public;
    grant select on clock.time to public;
    do $$ declare one record; begin
      execute format('alter database %I set search_path = public, clock, pg_catalog', current_database());
      -- Planning takes longer than running, in tables this small.
      execute format('alter database %I set plan_cache_mode = force_generic_plan', current_database());
      for one in select table_name, column_name from information_schema.columns
        where table_schema = 'public' and column_default = 'now()'
      loop
        execute format('alter table %I alter column %I set default clock.now()',
          one.table_name, one.column_name);
      end loop;
    end $$`)
  const admin = connect(empty.address, adminSession)
  await before(admin)
  const database =
    given === undefined
      ? openCopy(empty.address)
      : await openDatabase({ address: empty.address, logger, runtime })
  return {
    address: empty.address,
    admin,
    database,
    setClock: async (ms) => void (await admin`update clock.time set at = ${ms}`),
    async drop() {
      await Promise.all([database.close(), admin.end({ timeout: 1 })])
      await empty.drop()
    },
  }
}
