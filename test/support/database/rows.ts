/** Lets the tests of a file share a database. Unlike a new one, it keeps its connections and their plans. */
import type { SqlPool } from '../../../coordinator/store/db/connection.ts'

/** Returns a function that gives every table the rows that it has now. */
export async function rememberRows(admin: SqlPool): Promise<() => Promise<void>> {
  await admin.unsafe(`create schema at_first; ${forEachTable('create table at_first.%1$I as table %1$I')}`)
  const hadRows = 'pg_relation_size(format($$at_first.%I$$, relname)) > 0'
  return async () => {
    await admin.unsafe(`
      set local session_replication_role = replica;
      ${forEachTable('delete from %1$I')};
      ${forEachTable('insert into %1$I table at_first.%1$I', hadRows)}`)
  }
}

const forEachTable = (statement: string, where = 'true'): string => `
  do $loop$ declare name text; begin
    for name in select relname from pg_class
      where case when relnamespace = 'public'::regnamespace and relkind = 'r' then ${where} end
    loop execute format('${statement}', name); end loop;
  end $loop$`
