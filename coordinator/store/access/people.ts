import { teamId } from '../../core/access/team.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { hasOpenInvitation } from './accounts.ts'

type PersonKey = Pick<Tables['api_keys'], 'id' | 'scope' | 'customer_id' | 'secret_hash'> &
  Narrowed<Tables['api_keys'], { subject: string; name: string }> &
  Partial<Pick<Tables['api_keys'], 'person_name'>>

/** Held until the transaction ends. */
export async function lockPerson(sql: Sql, subject: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtextextended(${subject}, 0))`
}

export async function revokeOtherRoles(sql: Sql, key: PersonKey): Promise<string[]> {
  const rows = await sql<Pick<Tables['api_keys'], 'id'>[]>`
    update api_keys set revoked_at = now()
    where subject = ${key.subject} and revoked_at is null
      and (scope <> ${key.scope} or customer_id is distinct from ${key.customer_id}::uuid)
    returning id`
  return rows.map(({ id }) => id)
}

/** Returns the id of the active key, which may have existed already. */
export async function putPersonKey(sql: Sql, key: PersonKey): Promise<string> {
  const rows = await sql<Pick<Tables['api_keys'], 'id'>[]>`
    insert into api_keys ${sql({ ...key })}
    on conflict (subject) where revoked_at is null
    do update set name = excluded.name, person_name = excluded.person_name
    returning id`
  return only(rows).id
}

export async function findCustomerIds(sql: Sql, nameOrId: string): Promise<string[]> {
  const rows = await sql<Pick<Tables['customers'], 'id'>[]>`
    select id from customers
    where lower(${nameOrId}) in (id::text, lower(name)) and id <> ${teamId} and deleted_at is null
    limit 2`
  return rows.map(({ id }) => id)
}

export type PersonRow = Pick<
  Tables['api_keys'],
  'id' | 'customer_id' | 'scope' | 'contact_id' | 'last_used_at'
> &
  Narrowed<Tables['api_keys'], { name: string }> & {
    email: string | null
    sign_in: 'invited' | 'password' | 'single_sign_on'
    has_second_factor: boolean
    invitation_expires_at: number | null
  }

const people = (sql: Sql, whose: Whose) => sql`
  select k.id, k.customer_id, scope, name, email, contact_id, last_used_at,
    case when a.id is null then 'single_sign_on' when password_hash is null then 'invited' else 'password' end
      as sign_in,
    totp_secret_id is not null as has_second_factor,
    case when ${hasOpenInvitation(sql)} then invitation_expires_at end as invitation_expires_at
  from api_keys k left join accounts a on a.id = k.id
  where subject is not null and revoked_at is null and ${ofCustomer(sql, whose, 'k.customer_id')}`

export const listPeople = (sql: Sql, whose: Whose, paging: Paging): Promise<PersonRow[]> =>
  sql<PersonRow[]>`
    ${people(sql, whose)} and ${olderThan(sql, paging, 'k.id')} order by k.id desc limit ${paging.limit + 1}`

export const findPerson = async (sql: Sql, whose: Whose, id: string): Promise<PersonRow | undefined> =>
  (await sql<PersonRow[]>`${people(sql, whose)} and k.id = ${id}`)[0]

export async function updatePerson(sql: Sql, { id, name, scope }: PersonRow): Promise<void> {
  await sql`update api_keys set name = ${name}, scope = ${scope} where id = ${id}`
}

export async function setContact(
  sql: Sql,
  id: string,
  contact: { id: string; customer_id: string } | null,
): Promise<void> {
  await sql`
    update api_keys
    set contact_id = ${contact?.id ?? null}, contact_owner_id = ${contact?.customer_id ?? null}
    where id = ${id}`
}

/** The team's contact that the key's holder has chosen as their own, or else the only one of their name. */
export async function findTeamContactOf(sql: Sql, keyId: string): Promise<string | null> {
  const rows = await sql<{ id: string }[]>`
    select c.id from api_keys k join contacts c on c.customer_id = ${teamId} and case
      when k.contact_owner_id = ${teamId} then c.id = k.contact_id
      else c.name = coalesce(k.person_name, k.name) end
    where k.id = ${keyId} limit 2`
  return rows.length === 1 ? only(rows).id : null
}

/** A new role at the identity provider means a new key. It keeps the contact, if the role may see that. */
export async function inheritContact(sql: Sql, { id, subject, customer_id }: PersonKey): Promise<void> {
  await sql`
    update api_keys k set contact_id = last.contact_id, contact_owner_id = last.contact_owner_id
    from (select * from api_keys where subject = ${subject} and id <> ${id} order by id desc limit 1) last
    where k.id = ${id} and ${ofCustomer(sql, customer_id, 'last.contact_owner_id')}`
}

/** The name of the contact that alerts this person, if it is one of this customer's. */
export async function findOwnContactOf(sql: Sql, keyId: string, customerId: string) {
  const [contact] = await sql<Pick<Tables['contacts'], 'id' | 'name'>[]>`
    select c.id, c.name from api_keys k
    join contacts c on c.customer_id = ${customerId} and c.id = k.contact_id
    where k.id = ${keyId}`
  return contact
}
