/** The operator's dashboard settings, stored as encrypted documents. coordinator/settings decrypts them. */
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

export type SettingRow = Pick<Tables['settings'], 'name' | 'key_id' | 'box'>

export const readSettingRows = (sql: Sql): Promise<SettingRow[]> =>
  sql<SettingRow[]>`select name, key_id, box from settings order by name`

/** Held until the transaction ends. Not a row lock, because there may be no row yet. */
export async function lockSettings(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('settings'))`
}

export async function saveSetting(sql: Sql, { name, key_id, box }: SettingRow): Promise<void> {
  await sql`
    insert into settings (name, key_id, box) values (${name}, ${key_id}, ${box})
    on conflict (name) do update set key_id = excluded.key_id, box = excluded.box`
}
