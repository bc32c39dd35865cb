import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/**
 * When the last change was made that deserves a backup of its own: an enrollment, the first customer, or its
 * first monitor. Two customers count, because `mailscout serve` makes the first one by itself.
 */
export async function readSetUpChangeMs(sql: Sql): Promise<number | null> {
  const rows = await sql<{ at: number | null }[]>`
    select greatest((select max(enrolled_at) from probes), max(time_of_id(c.id)), max(time_of_id(m.id))) as at
    from (select id from customers order by id limit 2) c
    left join lateral (select id from monitors where customer_id = c.id order by id limit 1) m on true`
  return only(rows).at
}

/** Whether anything would stop being tested or reported without this installation. */
export async function isSetUp(sql: Sql): Promise<boolean> {
  const rows = await sql`
    select where exists (select from monitors where deleted_at is null)
      or exists (select from contacts)
      or exists (select from settings where name = 'operator_destinations')
      or exists (select from probes where id <> ${builtInProbeId} and retired_at is null)`
  return rows.length > 0
}
