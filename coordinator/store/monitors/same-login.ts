import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { Sql } from '../db/connection.ts'
import { type EncryptedSecret, secretIn } from './secrets.ts'

export type MonitorWithSecret = { id: string; name: string; target: MonitorTarget; secret: EncryptedSecret }

/** Each is decrypted, and a hosting company may use one user name on thousands of servers. */
const comparedMax = 500

/** The customer's monitors that log in as this user: first that monitor, then those added around its time. */
export async function listMonitorsOfUser(
  sql: Sql,
  { customer_id, id }: { customer_id: string; id: string },
  user: string,
): Promise<MonitorWithSecret[]> {
  const rows = await sql<(Omit<MonitorWithSecret, 'secret'> & EncryptedSecret & { secret_id: string })[]>`
    select m.id, m.name, m.target, s.customer_id, s.id as secret_id, s.key_id, s.box
    from (
      select id, name, target from monitors
      where customer_id = ${customer_id} and deleted_at is null
        and coalesce(target#>>'{auth,user}', target#>>'{mailbox,auth,user}') = ${user}
      order by id <> ${id}, abs(extract(epoch from created_at - (
        select created_at from monitors where customer_id = ${customer_id} and id = ${id})))
      limit ${comparedMax}) m
    join secrets s on s.customer_id = ${customer_id} and s.id = ${secretIn(sql, sql`m.target`)}
    order by m.id`
  return rows.map(({ customer_id, secret_id, key_id, box, ...monitor }) => ({
    ...monitor,
    secret: { customer_id, id: secret_id, key_id, box },
  }))
}
