/** A number that has opted out of SMS is disabled for all who have it, because they share the sender. */
import type { Sql } from '../db/connection.ts'

type OptOut = { address: string; gateway: string; reason: string; isOperators: boolean }

export async function disableNumber(sql: Sql, { address, gateway, reason, isOperators }: OptOut) {
  await sql`
    insert into destination_states as d (customer_id, address, disabled_reason, opted_out_at_gateway,
      review_at)
    select customer_id, ${address}, ${reason}, ${gateway}, now()
    from (
      select customer_id from contact_methods where kind = 'sms' and address = ${address}
      union select null where ${isOperators}::boolean) owners
    order by customer_id
    on conflict (address, customer_id) do update
    set disabled_reason = excluded.disabled_reason, opted_out_at_gateway = excluded.opted_out_at_gateway,
      review_at = now()
    where d.disabled_reason is null`
}

export const hasOptedOut = (sql: Sql) => sql`disabled_reason is not null and opted_out_at_gateway is not null`

/** One for each owner of the number. Empty unless it has opted out. */
export const listOptOuts = (sql: Sql, address: string) =>
  sql<{ customer_id: string | null; gateway: string }[]>`
    select customer_id, opted_out_at_gateway as gateway from destination_states
    where address = ${address} and ${hasOptedOut(sql)}
    order by customer_id`
