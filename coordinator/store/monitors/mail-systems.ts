import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

export type MailSystemRow = Pick<Tables['mail_systems'], 'id' | 'customer_id' | 'name'>

const columns = (sql: Sql) => sql`id, customer_id, name`

export async function listMailSystems(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  name?: string,
): Promise<MailSystemRow[]> {
  return sql<MailSystemRow[]>`
    select ${columns(sql)} from mail_systems
    where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)}
      and ${name === undefined ? sql`true` : sql`name = ${name}`}
    order by id desc limit ${paging.limit + 1}`
}

export async function findMailSystem(sql: Sql, whose: Whose, id: string): Promise<MailSystemRow | undefined> {
  const [row] = await sql<MailSystemRow[]>`
    select ${columns(sql)} from mail_systems where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

export async function insertMailSystem(sql: Sql, system: MailSystemRow): Promise<void> {
  await sql`
    insert into mail_systems (id, customer_id, name)
    values (${system.id}, ${system.customer_id}, ${system.name})`
}

export async function renameMailSystem(sql: Sql, { id, customer_id, name }: MailSystemRow): Promise<void> {
  await sql`update mail_systems set name = ${name} where customer_id = ${customer_id} and id = ${id}`
}

/** Its monitors remain, ungrouped. */
export async function deleteMailSystem(sql: Sql, customerId: string, id: string): Promise<void> {
  await sql`
    update monitors set mail_system_id = null where customer_id = ${customerId} and mail_system_id = ${id}`
  await sql`delete from mail_systems where customer_id = ${customerId} and id = ${id}`
}

/** Locks the system against deletion until the transaction ends. False if the customer has no such system. */
export async function lockMailSystemAgainstDeletion(
  sql: Sql,
  customerId: string,
  id: string,
): Promise<boolean> {
  const rows = await sql`
    select from mail_systems where customer_id = ${customerId} and id = ${id} for key share`
  return rows.length > 0
}

export function monitorsOfSystems(
  sql: Sql,
  systems: readonly MailSystemRow[],
): Promise<{ id: string; mail_system_id: string }[]> {
  return sql<{ id: string; mail_system_id: string }[]>`
    select m.id, m.mail_system_id
    from unnest(${systems.map((system) => system.customer_id)}::uuid[],
      ${systems.map((system) => system.id)}::uuid[]) as wanted (customer_id, id)
    join monitors m on m.customer_id = wanted.customer_id and m.mail_system_id = wanted.id
    where m.deleted_at is null
    order by m.name, m.id`
}
