/** The destinations that are due for their monthly test. The outbox records when each had its last. */
import type { Destination } from '../../core/alerting/inputs.ts'
import type { Sql } from '../db/connection.ts'

export type DueTest = Destination & { customer_id: string | null; time_zone: string | null }

/** Owners take turns in the result. The lock keeps two coordinators from queuing the same test. */
export async function lockDueTests(
  sql: Sql,
  operators: readonly Pick<Destination, 'channel' | 'address'>[],
  testedSinceMs: number,
): Promise<DueTest[]> {
  await sql`select pg_advisory_xact_lock(hashtext('monthly tests'))`
  return await sql<DueTest[]>`
    select wanted.*, coalesce(contact_method_id::text, 'operator') as recipient,
      (select time_zone from customers where id = wanted.customer_id) as time_zone
    from (
      select distinct on (customer_id, address) customer_id, id as contact_method_id, kind as channel, address
      from contact_methods where options ? 'monthly_test'
        and not exists (select from customers c where c.id = customer_id and suspended_at is not null)
      union all
      select null, null, channel, address
      from jsonb_to_recordset(${sql.json(operators)}) as own (channel text, address text)) wanted
    where not exists (
      select from pages p
      where p.kind = 'test' and p.address = wanted.address and p.created_at > ${testedSinceMs}
        and p.customer_id is not distinct from wanted.customer_id)
    order by row_number() over (partition by customer_id order by contact_method_id)`
}
