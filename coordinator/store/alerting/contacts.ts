import type { ShownDestination } from '../../channels/stored-destination.ts'
import { ofListedOwner } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { EncryptedSecret } from '../monitors/secrets.ts'
import { type DestinationProblem, disabledReason, failingReason } from '../notifications/destinations.ts'
import { retireMethods } from '../notifications/former-destinations.ts'
import { methodAnsweredAt } from '../notifications/sms-way.ts'
import type { Tables } from '../tables.ts'

export type ContactMethod = ShownDestination & {
  id: string
  answered_ms?: number | null
  test_received_ms?: number | null
} & Partial<DestinationProblem>
export type ContactRow = Pick<Tables['contacts'], 'id' | 'customer_id' | 'name' | 'external_id'> & {
  methods: ContactMethod[]
}

type ContactKey = Pick<ContactRow, 'customer_id' | 'id'>

const selection = (sql: Sql) => sql`
  select contacts.id, contacts.customer_id, contacts.name, contacts.external_id,
    coalesce((
      select jsonb_agg(
        jsonb_build_object('id', method.id, 'kind', method.kind, 'address', method.address,
          'options', method.options, 'disabled_reason', ${disabledReason(sql, 'method')},
          'failing_reason', ${failingReason(sql, 'method')},
          'answered_ms', floor(extract(epoch from ${methodAnsweredAt(sql, 'method')}) * 1000),
          'test_received_ms', case method.kind
            when 'sms' then floor(extract(epoch from test_received_at(method.address)) * 1000) end)
        order by method.id)
      from contact_methods as method
      where method.customer_id = contacts.customer_id and method.contact_id = contacts.id), '[]') as methods
  from contacts`

export async function listContacts(sql: Sql, whose: Whose, paging: Paging): Promise<ContactRow[]> {
  return sql<ContactRow[]>`
    ${selection(sql)}
    where ${ofListedOwner(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
}

export async function findContact(sql: Sql, whose: Whose, id: string): Promise<ContactRow | undefined> {
  const [row] = await sql<ContactRow[]>`${selection(sql)} where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

export async function insertContact(sql: Sql, contact: ContactRow): Promise<void> {
  const { id, customer_id, name, external_id, methods } = contact
  await sql`insert into contacts ${sql({ id, customer_id, name, external_id })}`
  await insertMethods(sql, contact, methods)
}

/** A retained method keeps its id, because notifications refer to it. */
export async function replaceContact(sql: Sql, contact: ContactRow): Promise<void> {
  const { id, customer_id, name, external_id, methods } = contact
  await sql`
    update contacts set ${sql({ name, external_id })} where customer_id = ${customer_id} and id = ${id}`
  const kept = methods.map((method) => method.id)
  await deleteMethods(sql, contact, kept)
  await insertMethods(sql, contact, methods)
}

const deleteMethods = (sql: Sql, { customer_id, id }: ContactKey, kept: string[]): Promise<void> =>
  retireMethods(sql, customer_id, sql`contact_id = ${id} and id <> all(${kept}::uuid[])`)

async function insertMethods(sql: Sql, contact: ContactKey, methods: ContactMethod[]): Promise<void> {
  for (const { id, kind, address, options } of methods)
    await sql`
      insert into contact_methods (customer_id, id, contact_id, kind, address, options)
      values (${contact.customer_id}, ${id}, ${contact.id}, ${kind}, ${address}, ${sql.json(options)})
      on conflict (customer_id, id) do update set options = excluded.options`
}

/** Methods without secrets are omitted. */
export const readMethodSecrets = (sql: Sql, { customer_id, id }: ContactKey): Promise<EncryptedSecret[]> =>
  sql<EncryptedSecret[]>`
    select customer_id, id, key_id, box from contact_methods join secrets using (customer_id, id)
    where customer_id = ${customer_id} and contact_id = ${id}`

/** Returns the ids that are this customer's contacts and have a method, and locks them against deletion. */
export async function lockContacts(sql: Sql, customerId: string, ids: string[]): Promise<Set<string>> {
  const rows = await sql<Pick<Tables['contacts'], 'id'>[]>`
    select id from contacts
    where customer_id = ${customerId} and id = any(${ids}::uuid[])
      and exists (select from contact_methods where customer_id = ${customerId} and contact_id = contacts.id)
    order by id for share of contacts`
  return new Set(rows.map((row) => row.id))
}

export async function lockContactForChange(sql: Sql, customerId: string, id: string): Promise<void> {
  await sql`select from contacts where customer_id = ${customerId} and id = ${id} for update`
}

export async function deleteContact(sql: Sql, customerId: string, id: string): Promise<void> {
  await deleteMethods(sql, { customer_id: customerId, id }, [])
  await sql`delete from contacts where customer_id = ${customerId} and id = ${id}`
}
