/** Encrypted passwords. Their keys are in secret-keys.ts. */
import type { Part, Sql } from '../db/connection.ts'
import { currentJobsOf } from '../fleet/probe-link.ts'
import type { Tables } from '../tables.ts'

export type SecretName = Pick<Tables['secrets'], 'customer_id' | 'id'>
export type EncryptedSecret = SecretName & Pick<Tables['secrets'], 'key_id' | 'box'>

type NewSecret = EncryptedSecret & { is_oauth?: boolean }

export const insertSecret = (sql: Sql, secret: NewSecret): Promise<void> => insertSecrets(sql, [secret])

export async function insertSecrets(sql: Sql, secrets: readonly NewSecret[]): Promise<void> {
  if (secrets.length === 0) return
  const rows = secrets.map((secret) => ({ ...secret, box: Buffer.from(secret.box).toString('base64') }))
  await sql`
    insert into secrets (customer_id, id, key_id, box, is_oauth)
    select customer_id, id, key_id, decode(box, 'base64'), is_oauth is true
    from jsonb_to_recordset(${sql.json(rows)})
      as given (customer_id uuid, id uuid, key_id text, box text, is_oauth boolean)`
}

export async function findSecret(sql: Sql, name: SecretName): Promise<EncryptedSecret | undefined> {
  const [secret] = await sql<EncryptedSecret[]>`
    select customer_id, id, key_id, box from secrets
    where customer_id = ${name.customer_id} and id = ${name.id}`
  return secret
}

export const deleteSecrets = (sql: Sql, customer_id: string, ids: readonly string[]): Promise<void> =>
  deleteNamedSecrets(
    sql,
    ids.map((id) => ({ customer_id, id })),
  )

export async function deleteNamedSecrets(sql: Sql, names: readonly SecretName[]): Promise<void> {
  if (names.length === 0) return
  await sql`
    delete from secrets where (customer_id, id) in (select * from
      unnest(${names.map((one) => one.customer_id)}::uuid[], ${names.map((one) => one.id)}::uuid[]))`
}

/** `secretsOf` of common/wire/assignment.ts in SQL. */
export const secretIn = (sql: Sql, target: Part): Part =>
  sql`coalesce(${target}#>>'{auth,secret}', ${target}#>>'{mailbox,auth,secret}')::uuid`

/** Returns only passwords that an assignment or job of this probe refers to. */
export const secretsForProbe = (sql: Sql, probeId: string, ids: string[]): Promise<EncryptedSecret[]> =>
  namedForProbe(sql, probeId, ids, false)

/** Undefined unless an assignment or job of this probe refers to the secret. */
export const oauthSecretForProbe = async (
  sql: Sql,
  probeId: string,
  id: string,
): Promise<EncryptedSecret | undefined> => (await namedForProbe(sql, probeId, [id], true))[0]

async function namedForProbe(
  sql: Sql,
  probeId: string,
  ids: string[],
  isOAuth: boolean,
): Promise<EncryptedSecret[]> {
  return await sql<EncryptedSecret[]>`
    with named as (
      select customer_id, ${secretIn(sql, sql`(plan->'target')`)} as id from assignments
      where probe_id = ${probeId} and withdrawn_at is null
      union
      select m.customer_id, ${secretIn(sql, sql`m.target`)} from ${currentJobsOf(sql, probeId)} j
      join monitors m on m.customer_id = j.customer_id and m.id = j.monitor_id
    )
    select customer_id, id, key_id, box from named join secrets using (customer_id, id)
    where id = any(${ids}::uuid[]) and is_oauth = ${isOAuth}`
}

/** Counts the secrets and settings that are encrypted with keys other than these. */
export async function countSecretsWithOtherKeys(sql: Sql, keyIds: readonly string[]): Promise<number> {
  const [row] = await sql<{ count: number }[]>`
    select count(*) as count from (
      select key_id from secrets union all select key_id from settings
      union all select key_id from probe_mail where key_id is not null) boxes
    where key_id <> all(${keyIds}::text[])`
  return row?.count ?? 0
}

/** Locks the next secrets after `after` that are encrypted with a key other than `keyId`. */
export async function lockSecretsWithOtherKeys(
  sql: Sql,
  keyId: string,
  after: SecretName | undefined,
  limit: number,
): Promise<EncryptedSecret[]> {
  return await sql<EncryptedSecret[]>`
    select customer_id, id, key_id, box from secrets
    where key_id <> ${keyId}
      ${after === undefined ? sql`` : sql`and (customer_id, id) > (${after.customer_id}, ${after.id})`}
    order by customer_id, id limit ${limit} for update`
}

export async function replaceSecret(sql: Sql, secret: EncryptedSecret): Promise<void> {
  await sql`
    update secrets set key_id = ${secret.key_id}, box = ${secret.box}
    where customer_id = ${secret.customer_id} and id = ${secret.id}`
}
