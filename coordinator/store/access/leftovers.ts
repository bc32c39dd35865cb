/** What a customer has had installed on mail servers. All of it can still be read after its deletion. */
import type { Sql } from '../db/connection.ts'

/** The start of each token's SHA-256, by which install.sh recognizes a reporter. */
export async function reporterFingerprints(sql: Sql, by: 'id' | 'customer_id', id: string) {
  const rows = await sql<{ token_hash: string }[]>`
    select token_hash from reporters where ${sql(by)} = ${id} and token_hash is not null order by id`
  return rows.map(({ token_hash }) => Buffer.from(token_hash, 'base64url').toString('hex', 0, 8))
}

/** A revoked reporter has no token any more, but may still be installed. */
export async function revokedFingerprints(sql: Sql, customerId: string): Promise<string[]> {
  const rows = await sql<{ fingerprint: string }[]>`
    select jsonb_array_elements_text(detail->'reporter_fingerprints') as fingerprint from audit_log
    where customer_id = ${customerId} and action in ('customer.delete', 'reporter.revoke') order by id`
  return rows.map(({ fingerprint }) => fingerprint)
}

/** Includes deleted monitors and earlier targets. `is_shared`: another customer still tests the address. */
export const testAddressesOf = (sql: Sql, customerId: string) =>
  sql<{ kind: 'roundtrip' | 'forward'; address: string; is_shared: boolean }[]>`
    with own as (
      select id, kind, target from monitors
      where customer_id = ${customerId} and kind in ('roundtrip', 'forward')
    ), used as (
      select kind, lower(target->>'address') as address from own
      union
      select kind, lower(detail#>>'{target,address}') from own
      join audit_log on customer_id = ${customerId} and object = 'monitor ' || own.id
    ), others as (
      select distinct lower(target->>'address') as address from monitors
      where customer_id <> ${customerId} and deleted_at is null and kind in ('roundtrip', 'forward')
    )
    select kind, address, others.address is not null as is_shared from used left join others using (address)
    where address <> 'erased@erased.invalid' order by address`

/** Includes deleted customers. */
export async function wasCustomer(sql: Sql, id: string): Promise<boolean> {
  return (await sql`select from customers where id = ${id}`).length > 0
}
