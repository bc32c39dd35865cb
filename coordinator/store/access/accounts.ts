import { teamId } from '../../core/access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

type Credentials = Pick<
  Tables['accounts'],
  | 'password_hash'
  | 'password_version'
  | 'invitation_hash'
  | 'totp_secret_id'
  | 'pending_secret_id'
  | 'totp_step'
  | 'recovery_hashes'
>
type NewAccount = Pick<Tables['accounts'], 'id' | 'customer_id' | 'email'>
export type AccountRow = NewAccount &
  Credentials &
  Pick<Tables['api_keys'], 'scope'> &
  Narrowed<Tables['api_keys'], { name: string }>

const accountsWhere = (sql: Sql, condition: Part) => sql<AccountRow[]>`
  select a.id, a.customer_id, email, name, scope, password_hash, password_version, invitation_hash,
    totp_secret_id, pending_secret_id, totp_step, recovery_hashes
  from accounts a join api_keys k on k.id = a.id
  where k.revoked_at is null and ${condition}`

/** For `accounts a`. Whoever issued a link has seen it, so it works only while they could issue another. */
export const hasOpenInvitation = (sql: Sql): Part => sql`(
  a.invitation_hash is not null and a.invitation_expires_at > now() and exists (
    select from api_keys i where i.id = a.invited_by and i.revoked_at is null and i.scope <> 'read'
      and (i.customer_id is null or i.customer_id = a.customer_id)))`

export const findAccount = async (sql: Sql, id: string): Promise<AccountRow | undefined> =>
  (await accountsWhere(sql, sql`a.id = ${id}`))[0]

export const lockAccount = async (sql: Sql, id: string): Promise<AccountRow | undefined> =>
  (await accountsWhere(sql, sql`a.id = ${id} for update of a`))[0]

export const findInvitedAccount = async (sql: Sql, tokenHash: string): Promise<AccountRow | undefined> =>
  (await accountsWhere(sql, sql`invitation_hash = ${tokenHash} and ${hasOpenInvitation(sql)}`))[0]

/** Oldest first. */
export const accountsWithEmail = (sql: Sql, email: string): Promise<AccountRow[]> =>
  accountsWhere(sql, sql`email = ${email} order by a.id`)

/** False if the customer has an account with this address already. */
export async function insertAccount(sql: Sql, account: NewAccount): Promise<boolean> {
  return (await sql`insert into accounts ${sql(account)} on conflict do nothing`).count > 0
}

export async function updateAccount(sql: Sql, id: string, change: Partial<Credentials>): Promise<void> {
  await sql`update accounts set ${sql(change)} where id = ${id}`
}

export async function setInvitation(
  sql: Sql,
  id: string,
  { hash, by, lastsS }: { hash: string; by: string; lastsS: number },
): Promise<void> {
  await sql`
    update accounts set invitation_hash = ${hash}, invited_by = ${by},
      invitation_expires_at = now() + ${lastsS} * interval '1 second'
    where id = ${id}`
}

/** Also deletes their TOTP secrets. */
export async function deleteAccounts(sql: Sql, column: 'id' | 'customer_id', id: string): Promise<void> {
  await sql`
    with a as (delete from accounts where ${sql(column)} = ${id} returning *)
    delete from secrets s using a
    where s.customer_id = coalesce(a.customer_id, ${teamId})
      and s.id in (a.totp_secret_id, a.pending_secret_id)`
}
