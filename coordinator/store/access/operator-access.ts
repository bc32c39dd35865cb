/** The users and keys that belong to no customer. */
import type { holderKinds } from '../../core/access/operator-access.ts'
import { configuredKeyId, signInKeyId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

export type Holder = Pick<Tables['api_keys'], 'id' | 'name'> & {
  kind: keyof typeof holderKinds
  scope: 'operator' | 'read'
}

/** Without the two keys that belong to whoever runs the server. */
export const listHolders = (sql: Sql): Promise<Holder[]> =>
  sql<Holder[]>`
    select k.id, name, scope,
      case when subject is null then 'api_key' when a.id is null then 'single_sign_on'
        when password_hash is null then 'invitation' else 'user' end as kind
    from api_keys k left join accounts a on a.id = k.id
    where k.customer_id is null and revoked_at is null and k.id not in (${configuredKeyId}, ${signInKeyId})
    order by name, k.id`

export const listOldestCustomers = (sql: Sql, limit: number) =>
  sql<Pick<Tables['customers'], 'id' | 'name'>[]>`
    select id, name from customers where deleted_at is null order by id limit ${limit}`

/** False if the customer has an account with the same address. */
export async function moveToCustomer(sql: Sql, id: string, customerId: string): Promise<boolean> {
  const taken = await sql`
    select from accounts mine join accounts other using (email)
    where mine.id = ${id} and other.customer_id = ${customerId}`
  if (taken.length > 0) return false
  await sql`update accounts set customer_id = ${customerId} where id = ${id}`
  await sql`
    update api_keys
    set customer_id = ${customerId}, scope = case scope when 'operator' then 'customer' else scope end,
      contact_id = case when contact_owner_id = ${customerId} then contact_id end,
      contact_owner_id = case when contact_owner_id = ${customerId} then contact_owner_id end
    where id = ${id}`
  return true
}
