/** Finds what a person leaves behind. The audit log records who created a key or a feed, and so saw it. */
import type { KeyScope } from '../../core/access/roles.ts'
import type { PolicyStep } from '../../core/alerting/escalation.ts'
import { hasPlaceFor } from '../alerting/schedules.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

type Named = { id: string; name: string }
type Contact = Pick<Tables['contacts'], 'id' | 'customer_id'>

/** `held`: the person's own keys from all their roles, and the keys that were created with any of these. */
const withHeldKeys = (sql: Sql, personId: string): Part => sql`
  with recursive held (id) as (
    select id from api_keys where subject = (select subject from api_keys where id = ${personId})
    union
    select split_part(object, ' ', 2)::uuid from held
    join audit_log on api_key_id = held.id and action = 'api_key.create')`

export const keysKnownTo = (sql: Sql, whose: Whose, personId: string) =>
  sql<(Named & { scope: KeyScope; customer_id: string | null })[]>`
    ${withHeldKeys(sql, personId)}
    select id, coalesce(name, 'Unnamed (…' || right(id::text, 6) || ')') as name, scope, customer_id
    from api_keys join held using (id)
    where revoked_at is null and subject is null and ${ofCustomer(sql, whose)} order by id`

const hasMember = (sql: Sql, contactId: string | null): Part =>
  sql`(${contactId}::uuid = any(contact_ids) or overrides @> ${sql.json([{ contact_id: contactId }])})`

export const feedsKnownTo = (sql: Sql, whose: Whose, person: { id: string; contact_id: string | null }) =>
  sql<Named[]>`
    ${withHeldKeys(sql, person.id)}
    select id, name from schedules
    where feed_hash is not null and ${ofCustomer(sql, whose)}
      and (${hasMember(sql, person.contact_id)} or 'schedule ' || id in (
        select object from held join audit_log on api_key_id = held.id
        where action = 'schedule.change' and detail @> '{"has_feed": true}'))
    order by id`

export async function isContactShared(sql: Sql, contactId: string): Promise<boolean> {
  const rows = await sql`select from api_keys where contact_id = ${contactId} and revoked_at is null limit 2`
  return rows.length > 1
}

export const lockPoliciesWith = (sql: Sql, { id, customer_id }: Contact) =>
  sql<(Named & { steps: PolicyStep[] })[]>`
    select id, name, steps from escalation_policies
    where customer_id = ${customer_id} and steps @> ${sql.json([{ contact_ids: [id] }])}
    order by id for no key update`

export async function lockSchedulesWith(sql: Sql, { id, customer_id }: Contact): Promise<string[]> {
  const rows = await sql<Pick<Tables['schedules'], 'id'>[]>`
    select id from schedules where customer_id = ${customer_id} and ${hasPlaceFor(sql, id)}
    order by id for no key update`
  return rows.map((row) => row.id)
}
